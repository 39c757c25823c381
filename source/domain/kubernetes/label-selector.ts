export interface LabelRequirement {
  readonly key: string;
  /** Any operator other than In, NotIn, Exists or DoesNotExist makes the selector invalid. */
  readonly operator: string;
  readonly values: readonly string[];
}

/** A `metav1.LabelSelector`: all requirements must match. An empty selector selects everything. */
export interface LabelSelector {
  readonly matchLabels: Readonly<Record<string, string>>;
  readonly matchExpressions: readonly LabelRequirement[];
}

export type Labels = Readonly<Record<string, string>>;

const matchersByOperator: Readonly<Record<string, (value: string | null, values: readonly string[]) => boolean>> = {
  In: (value, values) => value !== null && values.includes(value),
  NotIn: (value, values) => value === null || !values.includes(value),
  Exists: (value) => value !== null,
  DoesNotExist: (value) => value === null,
};

/** As in Kubernetes' `labels.NewRequirement`, In and NotIn need values, and the others must have none. */
function isValidRequirement({ operator, values }: LabelRequirement): boolean {
  if (operator === 'In' || operator === 'NotIn') return values.length > 0;
  return (operator === 'Exists' || operator === 'DoesNotExist') && values.length === 0;
}

/** As in `metav1.LabelSelectorAsSelector`, a null or invalid selector matches nothing, and an empty one everything. */
export function matchesLabelSelector(selector: LabelSelector | null, labels: Labels): boolean {
  if (selector === null || !selector.matchExpressions.every(isValidRequirement)) return false;
  const getLabel = (key: string) => (Object.hasOwn(labels, key) ? (labels[key] ?? null) : null);
  return (
    Object.entries(selector.matchLabels).every(([key, value]) => getLabel(key) === value) &&
    selector.matchExpressions.every(
      ({ key, operator, values }) => matchersByOperator[operator]?.(getLabel(key), values) ?? false,
    )
  );
}
