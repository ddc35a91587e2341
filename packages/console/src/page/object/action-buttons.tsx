/** Buttons that restart a workload or delete any object, each after a confirmation. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import type { ObjectAction } from "../../protocol/objects.js";
import { ErrorNote } from "../error-note.js";
import { call } from "../session.js";
import { Confirmation } from "../store/confirmation.js";
import type { SectionProps } from "./explanation.js";

const RESTARTED: readonly string[] = ["deployments.apps", "statefulsets.apps", "daemonsets.apps"];

interface OfferedAction {
  readonly title: string;
  readonly question: string;
}

const ACTIONS: Readonly<Record<ObjectAction, OfferedAction>> = {
  restart: { title: "Restart", question: "Replace all pods of NAME, step by step?" },
  delete: { title: "Delete", question: "Delete NAME, with everything that belongs to it?" },
  force: {
    title: "Delete by force",
    question:
      "Delete NAME although its node has not confirmed its end? If it still runs, it may write to the same data as its successor.",
  },
};

export function ActionButtons({ place, version }: SectionProps): JSX.Element {
  const asked = useSignal<ObjectAction | undefined>(undefined);
  const error = useSignal<unknown>(undefined);
  const isEnding = /^ {2}deletionTimestamp:/m.test(version);
  const offered: readonly ObjectAction[] = [
    ...(RESTARTED.includes(place.type) ? (["restart"] as const) : []),
    place.type === "pods" && isEnding ? "force" : "delete",
  ];
  const act = async (action: ObjectAction): Promise<void> => {
    asked.value = undefined;
    error.value = undefined;
    try {
      await call("act", { ...place, action });
    } catch (reason) {
      error.value = reason;
    }
  };
  const action = asked.value;
  return (
    <>
      <div class="actions">
        {offered.map((one) => (
          <button key={one} type="button" onClick={() => (asked.value = one)}>
            {ACTIONS[one].title}…
          </button>
        ))}
      </div>
      <ErrorNote error={error.value} />
      {action && (
        <Confirmation
          question={ACTIONS[action].question.replace("NAME", place.name)}
          action={ACTIONS[action].title}
          onConfirm={() => void act(action)}
          onCancel={() => (asked.value = undefined)}
        />
      )}
    </>
  );
}
