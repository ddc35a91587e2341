import type { KubeObject } from "@sagong/api";
import type { ControllerOptions, Controller } from "./controller/controller.js";
import { resourceOf } from "./controller/owned-kinds.js";
import type { Kind } from "./kind/kind.js";
import { runControllers } from "./run/run-controllers.js";

/** Defines a controller for the objects of a kind. Throws `TypeError` if `owns` or `reads` name an unknown kind. */
export function controller<T extends KubeObject>(
  kind: Kind<T>,
  options: ControllerOptions<T>,
): Controller<T> {
  for (const one of [...(options.owns ?? []), ...(options.reads ?? [])]) resourceOf(one);
  const { name = `${kind.plural}.${kind.group}` } = options;
  const defined: Controller<T> = {
    name,
    kind,
    options,
    run: (how) => runControllers([defined], how),
  };
  return defined;
}
