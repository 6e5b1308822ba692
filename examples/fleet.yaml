# One Release for each of three environments. A change reaches production only after staging has been healthy for 5 s.
# The namespace needs a ServiceAccount first: `convoy install --tenant default | kubectl apply -f -`.
apiVersion: convoy.kumodo.io/v1alpha1
kind: Fleet
metadata:
  name: hello
spec:
  generators:
    - list:
        - {env: staging, stage: test, replicas: 1}
        - {env: prod-eu, stage: production}
        - {env: prod-us, stage: production}
  defaults:
    replicas: 2
    tag: "1.0"
  waves:
    - name: test
      selector: {matchLabels: {stage: test}}
      soak: 5s
    - name: production
      selector: {matchLabels: {stage: production}}
      maxParallel: 1
      soak: 1s
  template:
    metadata:
      name: hello-${{ env }}
      labels:
        stage: ${{ stage }}
    spec:
      source:
        inline:
          objects:
            - apiVersion: apps/v1
              kind: Deployment
              metadata:
                name: hello-${{ env }}
              spec:
                replicas: ${{ replicas }}
                selector:
                  matchLabels:
                    app: hello-${{ env }}
                template:
                  metadata:
                    labels:
                      app: hello-${{ env }}
                  spec:
                    containers:
                      - name: hello
                        image: registry.example.com/hello:${{ tag }}
      healthAssessment:
        globalRuleSetSelector:
          matchLabels:
            convoy.kumodo.io/default: "true"
        deadline: 10s
