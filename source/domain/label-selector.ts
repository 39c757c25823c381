export interface LabelRequirement {
  readonly key: string;
  /** In, NotIn, Exists or DoesNotExist; anything else makes the selector invalid. */
  readonly operator: string;
  readonly values: readonly string[];
}

/** A `metav1.LabelSelector`: all requirements must match. An empty selector selects everything. */
export interface LabelSelector {
  readonly matchLabels: Readonly<Record<string, string>>;
  readonly matchExpressions: readonly LabelRequirement[];
}

type Labels = Readonly<Record<string, string>>;

const operators: Readonly<Record<string, (value: string | null, values: readonly string[]) => boolean>> = {
  In: (value, values) => value !== null && values.includes(value),
  NotIn: (value, values) => value === null || !values.includes(value),
  Exists: (value) => value !== null,
  DoesNotExist: (value) => value === null,
};

/**
 * Whether Kubernetes would accept it: In and NotIn need values, the others must not have any (`labels.NewRequirement`).
 */
function isValid({ operator, values }: LabelRequirement): boolean {
  if (operator === 'In' || operator === 'NotIn') return values.length > 0;
  return (operator === 'Exists' || operator === 'DoesNotExist') && values.length === 0;
}

/**
 * Whether the selector matches these labels, like `metav1.LabelSelectorAsSelector`: null and invalid selectors match
 * nothing, an empty one matches everything.
 */
export function selects(selector: LabelSelector | null, labels: Labels): boolean {
  if (selector === null || !selector.matchExpressions.every(isValid)) return false;
  const labelled = (key: string) => (Object.hasOwn(labels, key) ? (labels[key] ?? null) : null);
  return (
    Object.entries(selector.matchLabels).every(([key, value]) => labelled(key) === value) &&
    selector.matchExpressions.every(
      ({ key, operator, values }) => operators[operator]?.(labelled(key), values) ?? false,
    )
  );
}
