auth:
  password: hunter2
