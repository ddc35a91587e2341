/** Recognizes secret values of variables by their names and formats. */
const SECRET_NAME =
  /(?:PASSWORD|PASSWD|PASSPHRASE|SECRET|TOKEN|CREDENTIALS?|PRIVATE_?KEY|API_?KEY|ACCESS_?KEY|SECRET_?KEY(?:_BASE)?|ENCRYPTION_?KEY|_PASS|_PWD)$/i;
/** For example `postgres://user:password@db/app`. */
const URL_WITH_PASSWORD = /:\/\/[^\s/:@]*:[^\s/@]+@/;

export function isSecretValue(name: string, value: string): boolean {
  if (URL_WITH_PASSWORD.test(value)) return true;
  // Excludes boolean settings such as MYSQL_ALLOW_EMPTY_PASSWORD.
  return SECRET_NAME.test(name) && !/^(?:|yes|no|true|false|on|off|0|1)$/i.test(value);
}

/** Matches names such as `.env`, `.env.production` and `api.env`. */
export function isEnvFileName(name: string): boolean {
  return /\.env(?:$|\.)/.test(name);
}
