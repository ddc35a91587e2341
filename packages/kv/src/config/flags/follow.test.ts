import { describe, expect, it } from "vitest";
import { loadStoreConfig } from "../load-store-config.ts";

const PLAIN = "--follow=http://127.0.0.1:2379";

describe("the flags of --follow", () => {
  it.each([
    [["--follow-user=root"], "--follow-user needs --follow"],
    [["--follow=unix://etcd"], "--follow is unix://etcd, expected an http or https URL"],
    [[PLAIN, "--follow-cert=a"], "--follow-cert and --follow-key must be given together"],
    [[PLAIN, "--follow-user=a"], "--follow-user and --follow-password-file must be given together"],
    [[PLAIN, "--follow-cacert=a"], "expected an https URL because certificates are given"],
  ])("refuse %j", (args, error) => {
    expect(loadStoreConfig(args, {})).toMatchObject({ error: expect.stringContaining(error) });
  });
});
