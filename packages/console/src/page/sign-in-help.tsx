import type { JSX } from "preact";
import { ErrorNote } from "./error-note.tsx";

/** Explains how to get a sign-in URL. */
export function SignInHelp({ reason }: { readonly reason?: string }): JSX.Element {
  return (
    <main class="sign-in">
      <div class="card">
        <span class="logo" />
        <h1>Sign in to the console</h1>
        <ErrorNote error={reason && `Not signed in: ${reason}.`} />
        <p>Run this command, and open the address that it prints.</p>
        <pre>sagong console</pre>
        <p class="dim">
          If it runs already, press <kbd>Enter</kbd> there for a new address.
        </p>
      </div>
    </main>
  );
}
