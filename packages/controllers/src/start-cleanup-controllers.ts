/**
 * Runs only the two controllers that complete deletions: the garbage collector and the namespace
 * controller. There is no leader election, so they create no objects of their own.
 */
import {
  type ComponentDependencies,
  ControllerContext,
  EventRecorder,
  type RunningComponent,
} from "@sagong/client/controller";
import { GarbageCollector } from "./garbage-collector/reconciler.ts";
import { NamespaceController } from "./namespace/reconciler.ts";

/** Resolves when the controllers work. Rejects if the API server does not list its resources. */
export async function startCleanupControllers(
  dependencies: ComponentDependencies,
): Promise<RunningComponent> {
  const resources = await dependencies.client.resources();
  const context = new ControllerContext(dependencies);
  const events = new EventRecorder(
    { component: "garbage-collector-controller" },
    context.as("generic-garbage-collector"),
  );
  const controllers = [
    new GarbageCollector(context, events, resources),
    new NamespaceController(context),
  ];
  await context.waitForSync();
  for (const controller of controllers) controller.start();
  return {
    close: async () => {
      await Promise.all(controllers.map((controller) => controller.close()));
      await events.close();
      await context.close();
    },
  };
}
