import type { JSX } from "preact";

/** Explains how to get a sign-in URL. */
export function SignInHelp({ reason }: { readonly reason?: string }): JSX.Element {
  return (
    <main class="sign-in">
      <h1>Sign in to the console</h1>
      {reason === undefined ? null : <p role="alert">Not signed in: {reason}.</p>}
      <p>
        Run <code>sagong console</code> and open its address. Where it runs already, press Enter for
        a new one.
      </p>
    </main>
  );
}
