/** The page for one store key. Shows the current value and the available actions. */
import { useSignal } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect } from "preact/hooks";
import type { StoredValue, ValueContent } from "../../protocol/store.js";
import { indentJson } from "../../store/indent-json.js";
import { ErrorNote } from "../error-note.js";
import { objectLink } from "../route.js";
import { openSubscription } from "../stream.js";
import { useCall } from "../use-call.js";
import { DeleteButton } from "./delete-button.js";
import { KeyEditor } from "./key-editor.js";
import { KeyPath } from "./key-path.js";
import { sizeText } from "./size-text.js";

export function KeyPage({ name }: { readonly name: string }): JSX.Element {
  const version = useSignal(0);
  const { output, error } = useCall("storeValue", { key: name }, version.value).value;
  useEffect(() => {
    const range = { from: name, to: `${name}\\x00` };
    const part = openSubscription(
      (id) => ({ kind: "keys", id, range }),
      (update) => {
        if (update.kind === "keys") version.value++;
      },
    );
    return () => part.close();
  }, []);
  const value = output?.value;
  return (
    <>
      <KeyPath name={name} />
      <h1>{name}</h1>
      <ErrorNote error={error} />
      {output && !value && <p role="status">This key does not exist, or was deleted.</p>}
      {value && <Value value={value} />}
    </>
  );
}

function Value({ value }: { readonly value: StoredValue }): JSX.Element {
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
  return (
    <>
      <p class="kind">
        {sizeText(sizeBytes)}, changed at revision {modRevision}, created at {createRevision},{" "}
        {version === 1 ? "written once" : `written ${version} times`}
        {lease !== undefined && `, ends with lease ${lease}`}
      </p>
      {isGuarded && <Guard content={content} />}
      <div class="actions">
        {isGuarded && (
          <button
            type="button"
            aria-pressed={isUnlocked.value}
            onClick={() => (isUnlocked.value = !isUnlocked.value)}
          >
            Unlock
          </button>
        )}
        {isText && (
          <button type="button" disabled={!isChangeable} onClick={() => (edited.value = value)}>
            Edit
          </button>
        )}
        <DeleteButton value={value} isDisabled={!isChangeable} isUnlocked={isUnlocked.value} />
      </div>
      {content.kind === "part" && <p>{content.reason}</p>}
      <pre tabIndex={0} aria-label="Value">
        {shownText(content)}
      </pre>
    </>
  );
}

function Guard({ content }: { readonly content: ValueContent }): JSX.Element {
  const place = content.kind === "object" ? content.place : undefined;
  return (
    <p class="help">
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
