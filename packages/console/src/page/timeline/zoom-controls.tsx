/** Buttons that do what dragging across the lanes does. */
import { ChevronLeft, ChevronRight, ZoomIn, ZoomOut } from "lucide-preact";
import type { JSX } from "preact";
import { panView, type TimeView, zoomView } from "../../timeline/time-view.ts";
import { Button } from "../ui/button.tsx";
import { clockText } from "../ui/time.tsx";

interface ZoomControlsProps {
  readonly view: TimeView;
  readonly whole: TimeView;
  readonly isZoomed: boolean;
  /** Undefined returns to the first view. */
  readonly onZoom: (view: TimeView | undefined) => void;
}

export function ZoomControls({ view, whole, isZoomed, onZoom }: ZoomControlsProps): JSX.Element {
  const moves = [
    { label: "Earlier", icon: ChevronLeft, to: panView(view, -0.5, whole) },
    { label: "Zoom out", icon: ZoomOut, to: zoomView(view, 2, whole) },
    { label: "Zoom in", icon: ZoomIn, to: zoomView(view, 0.5, whole) },
    { label: "Later", icon: ChevronRight, to: panView(view, 0.5, whole) },
  ];
  return (
    <div class="timeline-zoom" role="group" aria-label="Zoom">
      <output class="dim">
        {isZoomed ? `${clockText(view.fromMs)} to ${clockText(view.toMs)}` : "Drag to zoom"}
      </output>
      {isZoomed && (
        <Button isSmall onClick={() => onZoom(undefined)}>
          Reset
        </Button>
      )}
      {moves.map(({ label, icon, to }) => (
        <Button
          key={label}
          isSmall
          variant="quiet"
          {...{ icon, label }}
          onClick={() => onZoom(to)}
        />
      ))}
    </div>
  );
}
