import { Option } from "commander";

/** The flag of each command that reads a continuous backup. It has the name that age uses. */
export function identityOption(): Option {
  return new Option("--identity <file>", "file with the secret key of an encrypted backup");
}
