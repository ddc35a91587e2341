/** Entry of the page: signs in, and shows the console. */
import { render } from "preact";
import { App } from "./app.tsx";
import { listenToKeys } from "./keys.ts";
import { CallFailure, signIn } from "./session.ts";
import { SignInHelp } from "./sign-in-help.tsx";
import { connect } from "./stream.ts";

try {
  if (await signIn()) {
    render(<App />, document.body);
    listenToKeys();
    connect();
  } else {
    render(<SignInHelp />, document.body);
  }
} catch (error) {
  if (!(error instanceof CallFailure)) throw error;
  render(<SignInHelp reason={error.message} />, document.body);
}
