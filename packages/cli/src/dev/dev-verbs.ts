/** The verbs of `sagong dev`. They are loaded on demand. */
import type { Command } from "@sagong/base/terminal";

export const DEV_VERBS: ReadonlyMap<
  string,
  { readonly about: string; readonly load: () => Promise<Command> }
> = new Map(
  Object.entries({
    up: {
      about: "run the app, or some of its services",
      load: async () => (await import("./verbs/up.ts")).upVerb,
    },
    ps: {
      about: "list the services and their state",
      load: async () => (await import("./verbs/ps.ts")).psVerb,
    },
    logs: {
      about: "show the logs of services",
      load: async () => (await import("./verbs/logs.ts")).logsVerb,
    },
    exec: {
      about: "run a command in the container of a service",
      load: async () => (await import("./verbs/exec.ts")).execVerb,
    },
    run: {
      about: "run a command in a new container with a service's settings",
      load: async () => (await import("./verbs/run.ts")).runVerb,
    },
    stop: {
      about: "stop services and keep their containers",
      load: async () => (await import("./verbs/stop-and-start.ts")).stopVerb,
    },
    start: {
      about: "start stopped services again",
      load: async () => (await import("./verbs/stop-and-start.ts")).startVerb,
    },
    restart: {
      about: "restart services",
      load: async () => (await import("./verbs/stop-and-start.ts")).restartVerb,
    },
    down: {
      about: "stop the app and remove its containers",
      load: async () => (await import("./verbs/down.ts")).downVerb,
    },
  }),
);
