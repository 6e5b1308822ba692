interface EntryVerdict {
  readonly reason?: string | null | undefined;
  readonly message?: string | null | undefined;
}

/** Returns the rule that couldn't be evaluated on an entry's object, if that is the reason for its state. */
export function failedRule({
  reason,
  message,
}: EntryVerdict): Readonly<Record<'ruleset' | 'rule' | 'reason', string>> | undefined {
  if (reason !== 'RuleError' && reason !== 'CostLimitExceeded') return undefined;
  const [, ruleset = '', rule = ''] = /^rule ([^#]+)#([^:]+):/.exec(message ?? '') ?? [];
  return { ruleset, rule, reason };
}
