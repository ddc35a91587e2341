/** Switches the whole console to a past moment, and back to the present. */
import { useSignal } from "@preact/signals";
import type { Timer } from "@sagong/base";
import { History } from "lucide-preact";
import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { positionOf, sliderRange } from "../../timeline/slider-range.ts";
import { pageClock, tick } from "../clock.ts";
import { ErrorNote } from "../error-note.tsx";
import { goToTime, goToNow, isTimeControlOpen, past } from "../past.ts";
import { Button } from "../ui/button.tsx";
import { Icon } from "../ui/icon.tsx";
import { clockText } from "../ui/time.tsx";
import { useCall } from "../use-call.ts";

/**
 * Debounce time after the last movement. A user who holds an arrow key wants only the final
 * position.
 */
const PAUSE_MS = 300;

export function TimeControl(): JSX.Element {
  if (!isTimeControlOpen.value && !past.value) {
    return (
      <Button class="time-button" icon={History} onClick={() => (isTimeControlOpen.value = true)}>
        <span class="wide-only">Go back in time</span>
      </Button>
    );
  }
  const close = (): void => {
    isTimeControlOpen.value = false;
    goToNow();
  };
  return <TimeSlider onClose={close} />;
}

function TimeSlider({ onClose }: { readonly onClose: () => void }): JSX.Element {
  const error = useSignal<unknown>(undefined);
  const first = useCall("firstMoment", {});
  const firstMs = first.output && Date.parse(first.output.time);
  /** The chosen slider position. Kept until the console shows that moment. */
  const chosen = useSignal<number | undefined>(undefined);
  const timer = useRef<Timer | undefined>(undefined);
  const fail = (reason: unknown): void => {
    error.value = reason;
  };
  useEffect(() => () => timer.current?.cancel(), []);
  const slider = useRef<HTMLInputElement>(null);
  // The slider has replaced the button that had the focus.
  useEffect(() => void (isTimeControlOpen.value && slider.current?.focus()), [firstMs]);
  const shownMs = past.value && Date.parse(past.value.time);
  const range = sliderRange(firstMs ?? shownMs ?? tick.value, tick.value);
  const shown = shownMs === undefined ? 0 : positionOf(shownMs, tick.value, range);
  const go = async (position: number): Promise<void> => {
    if (position === 0) goToNow();
    else await goToTime(tick.value + position * 1_000).catch(fail);
    // The user may have moved the slider again in the meantime.
    if (chosen.value === position) chosen.value = undefined;
  };
  const choose = (position: number): void => {
    error.value = undefined;
    chosen.value = position;
    timer.current?.cancel();
    timer.current = pageClock.schedule(PAUSE_MS, () => void go(position));
  };
  const text = momentText(chosen.value, shownMs);
  return (
    <div class={`time-control ${past.value ? "past" : ""}`}>
      <Icon of={History} />
      <input
        ref={slider}
        type="range"
        aria-label="Time to show"
        aria-valuetext={text}
        disabled={firstMs === undefined}
        min={range.min}
        max={0}
        step={range.step}
        value={chosen.value ?? shown}
        onInput={({ currentTarget }) => {
          timer.current?.cancel();
          chosen.value = Number(currentTarget.value);
        }}
        onChange={({ currentTarget }) => choose(Number(currentTarget.value))}
      />
      <output>{text}</output>
      <Button isSmall variant={past.value && "primary"} onClick={onClose}>
        Back to now
      </Button>
      <ErrorNote error={error.value ?? first.error} />
    </div>
  );
}

/** `position` is the slider position that the user has chosen. */
function momentText(position: number | undefined, shownMs: number | undefined): string {
  const ms = position === undefined ? shownMs : position && tick.value + position * 1_000;
  return ms ? clockText(ms) : "Now";
}
