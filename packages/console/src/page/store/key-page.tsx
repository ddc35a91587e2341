/** The page for one store key. Shows the current value and the available actions. */
import { useSignal } from "@preact/signals";
import { Lock, LockOpen, Pencil, SearchX, Trash2 } from "lucide-preact";
import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import type { StoredValue, ValueContent } from "../../protocol/store.ts";
import { indentJson } from "../../store/indent-json.ts";
import { RevealButton, type RevealProps } from "../object/reveal-button.tsx";
import { objectLink } from "../route.ts";
import { Button } from "../ui/button.tsx";
import { Card } from "../ui/card.tsx";
import { EmptyState } from "../ui/empty-state.tsx";
import { Facts } from "../ui/facts.tsx";
import { Icon } from "../ui/icon.tsx";
import { Loading } from "../ui/loading.tsx";
import { PageHeader } from "../ui/page-header.tsx";
import { unsavedEditors } from "../unsaved-text.ts";
import { useCall } from "../use-call.ts";
import { KeyEditor } from "./key-editor.tsx";
import { keyPath } from "./key-path.ts";
import { previewKeyChange } from "./preview-key-change.tsx";
import { sizeText } from "./size-text.ts";
import { useKeyChanges } from "./use-key-changes.ts";

export function KeyPage({ name }: { readonly name: string }): JSX.Element {
  useKeyChanges({ from: name, to: `${name}\\x00` });
  const isRevealed = useSignal(false);
  const input = { key: name, revealsSecrets: isRevealed.value };
  const { output, error } = useCall("storeValue", input);
  // A deleted key stays for as long as its editor has typed text.
  const shown = useRef<StoredValue | undefined>(undefined);
  if (output?.value || unsavedEditors.value === 0) shown.current = output?.value;
  const value = shown.current;
  return (
    <article class="page-body store">
      <PageHeader title={name} breadcrumbs={keyPath(name)} />
      <div class="page-content">
        {!output && <Loading error={error} />}
        {output && !output.value && (
          <EmptyState icon={SearchX} title="This key does not exist, or was deleted" />
        )}
        {value && (
          <Value
            value={value}
            isHidden={!isRevealed.value}
            onReveal={(is) => (isRevealed.value = is)}
          />
        )}
      </div>
    </article>
  );
}

function Value({ value, ...reveal }: RevealProps & { readonly value: StoredValue }): JSX.Element {
  const { content, isGuarded, createRevision, modRevision, version, lease, sizeBytes } = value;
  const isUnlocked = useSignal(false);
  /** The value when the edit began. */
  const edited = useSignal<StoredValue | undefined>(undefined);
  if (edited.value) {
    return (
      <KeyEditor
        name={value.key}
        value={edited.value}
        isUnlocked={isUnlocked.value}
        onClose={() => (edited.value = undefined)}
      />
    );
  }
  const isChangeable = !isGuarded || isUnlocked.value;
  const isText = content.kind === "text" || content.kind === "JSON";
  const facts = [
    { label: "Size", value: sizeText(sizeBytes) },
    { label: "Changed at revision", value: modRevision },
    { label: "Created at revision", value: createRevision },
    { label: "Written", value: version === 1 ? "once" : `${version} times` },
    { label: "Ends with lease", value: lease },
  ];
  const actions = (
    <>
      {content.kind === "object" && content.isSecret && <RevealButton {...reveal} />}
      {isGuarded && (
        <Button
          isSmall
          icon={LockOpen}
          aria-pressed={isUnlocked.value}
          onClick={() => (isUnlocked.value = !isUnlocked.value)}
        >
          Unlock
        </Button>
      )}
      {isText && (
        <Button
          isSmall
          icon={Pencil}
          disabled={!isChangeable}
          onClick={() => (edited.value = value)}
        >
          Edit
        </Button>
      )}
      <Button
        isSmall
        variant="danger"
        icon={Trash2}
        disabled={!isChangeable}
        onClick={() =>
          previewKeyChange({ kind: "deleteKey", key: value.key, isUnlocked: isUnlocked.value })
        }
      >
        Delete
      </Button>
    </>
  );
  return (
    <>
      {isGuarded && <Guard content={content} />}
      <Card>
        <Facts facts={facts} isAcross />
      </Card>
      <Card title="Value" actions={actions} isFlush>
        {content.kind === "part" && <p class="store-note">{content.reason}</p>}
        <pre class="key-value" tabIndex={0}>
          {shownText(content)}
        </pre>
      </Card>
    </>
  );
}

function Guard({ content }: { readonly content: ValueContent }): JSX.Element {
  const place = content.kind === "object" ? content.place : undefined;
  return (
    <p class="key-guard">
      <Icon of={Lock} />
      This key belongs to the API server. A change here goes around its checks, roles and audit log.{" "}
      {place && (
        <a href={objectLink(place.type, place.namespace, place.name)}>Change the object instead</a>
      )}
    </p>
  );
}

function shownText(content: ValueContent): string {
  if (content.kind === "object") return content.yaml;
  return content.kind === "JSON" ? indentJson(content.text) : content.text;
}
