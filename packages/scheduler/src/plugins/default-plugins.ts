import type { Plugins } from "../framework/plugin.ts";
import { DEFAULT_PREEMPTION, PLUGINS } from "./plugin-definitions.ts";

/** The plugins that the scheduler uses when there is no configuration. */
export const DEFAULT_PLUGINS: Plugins = {
  filters: [...PLUGINS.values()].flatMap(({ filter }) => filter?.({}) ?? []),
  scores: [...PLUGINS.values()].flatMap(({ score, weight = 1 }) =>
    score ? [{ ...score({}), weight }] : [],
  ),
  preemption: DEFAULT_PREEMPTION,
  percentageOfNodesToScore: 0,
};
