/**
 * Assigns indexes to endpoints so that a change affects few entries of the table. Remaining
 * endpoints keep their index. New endpoints get the free indexes, and the last endpoints fill the
 * remaining gaps.
 */
import { type Endpoint, endpointKey, type ServiceRule } from "../../service-rule.js";

export function keepPlaces(rule: ServiceRule, before: ServiceRule | undefined): ServiceRule {
  if (!before) return rule;
  const { external } = rule;
  return {
    ...rule,
    endpoints: placed(rule.endpoints, before.endpoints),
    external: {
      ...external,
      endpoints: placed(external.endpoints, before.external.endpoints),
      near: placed(external.near, before.external.near),
    },
  };
}

function placed(now: readonly Endpoint[], before: readonly Endpoint[]): readonly Endpoint[] {
  const waiting = new Map(now.map((endpoint) => [endpointKey(endpoint), endpoint]));
  const places = before.slice(0, now.length).map((endpoint) => {
    const key = endpointKey(endpoint);
    const same = waiting.get(key);
    waiting.delete(key);
    return same;
  });
  const others = [...waiting.values()];
  return Array.from({ length: now.length }, (_, i) => places[i] ?? others.shift()).filter(
    (endpoint) => endpoint !== undefined,
  );
}
