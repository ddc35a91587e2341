/** `sagong/operator`: operators for any Kubernetes cluster. */
export {
  type CustomObject,
  type Instance,
  kind,
  type Kind,
  type KindOptions,
  type StatusOf,
} from "./kind/kind.ts";
export type { Conversion, OlderVersion } from "./kind/older-versions.ts";
export type { Field, FieldSchema, ObjectOf, Rule, Shape } from "./kind/shape.ts";
export type { StandardSchema } from "./kind/standard-schema.ts";
export type {
  Controller,
  ControllerOptions,
  Duration,
  ListOptions,
  Outcome,
  Owned,
  RunOptions,
  Tools,
  ToolsWithList,
  ValidatedChange,
} from "./controller/controller.ts";
export { controller } from "./define-controller.ts";
export type { KnownKind, KnownKinds, OtherKind } from "./controller/owned-kinds.ts";
export type { Wanted } from "./controller/owned-objects.ts";
export {
  type ObjectName,
  type ObjectOfKind,
  watch,
  type Watch,
  type WatchOptions,
} from "./controller/watch.ts";
export { runControllers } from "./run/run-controllers.ts";
