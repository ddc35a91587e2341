/** The dialog of every action: it previews an intent, confirms that preview, and shows the result. */
import { useSignal } from "@preact/signals";
import { delay } from "@sagong/base";
import type { Outcome } from "@sagong/insight/fork";
import { type ComponentChildren, type JSX, render } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { Consents, Intent, Preview } from "../../protocol/actions.ts";
import { sourceOf } from "../../protocol/age.ts";
import { pageClock } from "../clock.ts";
import { ErrorNote } from "../error-note.tsx";
import { OutcomeSummary } from "../explanation/outcome-summary.tsx";
import { past } from "../past.ts";
import { call } from "../session.ts";
import { outages } from "../stream.ts";
import { Button } from "../ui/button.tsx";
import { Dialog } from "../ui/dialog.tsx";
import { Loading } from "../ui/loading.tsx";
import { refreshPage } from "../use-call.ts";
import { PreviewView } from "./preview-view.tsx";

export interface PreviewDialogProps {
  readonly title: string;
  /** Text of the button that confirms. */
  readonly verb: string;
  /** Undefined while a field is empty. */
  readonly intent: Intent | undefined;
  /** Called when all steps have succeeded. */
  readonly onDone?: (() => void) | undefined;
  /** Replaces "Cancel" with "Back". */
  readonly onBack?: () => void;
  /** Fields and explanations above the preview. */
  readonly children?: ComponentChildren;
}

interface Answers {
  /** The intent as JSON. Answers to an earlier intent are not shown. */
  readonly asked?: string;
  readonly preview?: Preview | undefined;
  readonly outcome?: Outcome | undefined;
  readonly error?: unknown;
  readonly isBusy?: boolean;
  /** Asks again for a preview that has failed. */
  readonly retry?: (() => void) | undefined;
}

/** A changed intent is previewed after the user has stopped typing for this time. */
const TYPING_MS = 300;
/** Pause between two rounds of a drain. */
const RETRY_MS = 2_000;
const OUTDATED = "Nothing was written: something has changed since the preview. Check the new one.";
const BUSY = "Waiting for the answer. The change may still happen if you close this dialog.";

const host = document.body.appendChild(document.createElement("div"));

/** The dialog is outside the page, so that no update of the page changes or closes it. */
export function showDialog(dialog: JSX.Element): void {
  closeDialog();
  if (!past.value) render(dialog, host);
}

export function closeDialog(): void {
  render(null, host);
}

export function PreviewDialog(props: PreviewDialogProps): JSX.Element {
  const { title, verb, intent, onDone, onBack, children } = props;
  const consents = useSignal<Consents>({});
  const { preview, outcome, error, isBusy, retry, confirm } = usePreview(
    intent && { ...intent, ...consents.value },
    onDone,
  );
  const { state, steps = [], refusal } = preview ?? {};
  const isSent = state === "done" || state === "waiting";
  const outage = state === "done" ? undefined : outages.value[sourceOf(intent ?? {})];
  useEffect(() => (outage ? undefined : retry?.()), [outage]);
  const writes = steps.filter(({ action, fault }) => action !== "keep" && !fault);
  const canConfirm = writes.length > 0 && refusal === undefined && !isBusy && !isSent && !outage;
  const isDangerous = writes.some(({ action, loss }) => loss ?? /delete|evict/.test(action));
  const confirmByEnter = ({ key, repeat, target }: KeyboardEvent): void => {
    const isInNumber = target instanceof HTMLInputElement && target.type === "number";
    if (key === "Enter" && !repeat && isInNumber && canConfirm) confirm();
  };
  const actions = isSent ? (
    <Button ref={focus} onClick={closeDialog}>
      {state === "done" ? "Done" : "Stop"}
    </Button>
  ) : (
    <>
      <Button onClick={isBusy ? closeDialog : (onBack ?? closeDialog)}>
        {isBusy ? "Close" : onBack ? "Back" : "Cancel"}
      </Button>
      <Button
        variant={isDangerous || outcome?.breaks.length ? "danger" : "primary"}
        disabled={!canConfirm}
        // The second click of a double click would confirm a new preview unseen.
        onClick={({ detail }) => detail < 2 && confirm()}
      >
        {verb}
      </Button>
    </>
  );
  return (
    <Dialog title={title} isWide onClose={closeDialog} actions={actions}>
      <fieldset class="preview" disabled={isBusy && !isSent} onKeyDown={confirmByEnter}>
        {!isSent && children}
        <ErrorNote error={state === "outdated" ? OUTDATED : undefined} />
        <ErrorNote error={error} />
        <ErrorNote error={outage && `No change is possible now: ${outage.reason}`} />
        {isBusy && <p role="status">{BUSY}</p>}
        {intent && !preview && error === undefined && <Loading lines={2} />}
        {preview && (
          <PreviewView
            preview={preview}
            consents={consents.value}
            canLeaveOut={intent?.kind === "undoSince"}
            onConsent={(changes) => (consents.value = { ...consents.value, ...changes })}
            onLeave={closeDialog}
          />
        )}
        {preview?.canPredict && outcome && <OutcomeSummary outcome={outcome} />}
        {preview?.canPredict && !outcome && error === undefined && (
          <p class="outcome dim" role="status" aria-busy="true">
            Simulating it on a copy of the cluster…
          </p>
        )}
      </fieldset>
    </Dialog>
  );
}

function focus(element: HTMLElement | null): void {
  element?.focus();
}

function usePreview(
  intent: Intent | undefined,
  onDone: PreviewDialogProps["onDone"],
): Answers & { readonly confirm: () => void } {
  const answers = useSignal<Answers>({});
  const stop = useRef(new AbortController());
  const asked = JSON.stringify(intent ?? null);
  /** Shows the preview that `ask` returns, and then its prediction. */
  const load = async (ask: () => Promise<Preview>, error?: unknown): Promise<void> => {
    stop.current.abort();
    const { signal } = (stop.current = new AbortController());
    let preview: Preview | undefined;
    const show = (more: Answers): void => {
      if (!signal.aborted) answers.value = { asked, preview, error, ...more };
    };
    try {
      if (error !== undefined) show({});
      preview = await ask();
      show({});
      while (preview.state === "waiting") {
        await delay(pageClock, RETRY_MS);
        if (signal.aborted) return;
        preview = await call("confirm", { id: preview.id });
        show({});
      }
      if (preview.canPredict) show({ outcome: await call("predict", { id: preview.id }) });
    } catch (reason) {
      show({ error: error ?? reason, retry: preview ? undefined : () => void load(ask, error) });
    }
  };
  useEffect(() => {
    if (!intent) return undefined;
    const pauseMs = answers.value.asked === undefined ? 0 : TYPING_MS;
    const timer = pageClock.schedule(pauseMs, () => void load(() => call("preview", intent)));
    return () => {
      timer.cancel();
      stop.current.abort();
      answers.value = { asked: "" };
    };
  }, [asked]);
  const shown = answers.value.asked === asked ? answers.value : {};
  const confirm = async (): Promise<void> => {
    if (!intent || !shown.preview) return;
    stop.current.abort();
    const { signal } = (stop.current = new AbortController());
    answers.value = { ...shown, error: undefined, isBusy: true };
    try {
      const result = await call("confirm", { id: shown.preview.id }, { signal });
      const isDone = result.state === "done" && !result.steps.some(({ fault }) => fault);
      refreshPage();
      if (isDone) onDone?.();
      if (signal.aborted) return;
      // The page itself shows what has become of one object.
      const isOne = result.steps.length === 1 && !result.steps[0]?.place && !result.summary;
      if (isDone && isOne && result.notes.length === 0) closeDialog();
      else await load(async () => result);
    } catch (error) {
      if (!signal.aborted) await load(() => call("preview", intent), error);
    }
  };
  return { ...shown, confirm: () => void confirm() };
}
