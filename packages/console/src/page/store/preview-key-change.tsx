import type { Intent, KeyIntent } from "../../protocol/actions.ts";
import { PreviewDialog, showDialog } from "../actions/preview-dialog.tsx";

export function previewKeyChange(intent: Extract<Intent, KeyIntent>, onDone?: () => void): void {
  const verb = intent.kind === "deleteKey" ? "Delete" : intent.modRevision ? "Replace" : "Create";
  showDialog(
    <PreviewDialog title={`${verb} ${intent.key}?`} verb={verb} intent={intent} onDone={onDone}>
      <p class="dim">This writes directly to the store. The console cannot undo it.</p>
    </PreviewDialog>,
  );
}
