import { Command } from "commander";
import { expect, it } from "vitest";
import { addEndpointFlags, endpointSettings } from "./control-plane-endpoint-flags.ts";

function settingsWith(...words: readonly string[]): ReturnType<typeof endpointSettings> {
  const program = addEndpointFlags(new Command().exitOverride().configureOutput({ writeErr() {} }));
  return endpointSettings(program.parse(words, { from: "user" }).opts());
}

it("addEndpointFlags() accepts addresses as kubeadm does, and shows an example if one is invalid", () => {
  const endpoint = (text: string): string | undefined =>
    settingsWith("--control-plane-endpoint", text).controlPlaneEndpoint;
  expect(endpoint("api.example.com")).toBe("api.example.com:6443");
  expect(endpoint("10.0.0.9:443")).toBe("10.0.0.9:443");
  expect(endpoint("fd00::9")).toBe("[fd00::9]:6443");
  expect(endpoint("[fd00::9]:443")).toBe("[fd00::9]:443");
  for (const text of ["https://api.example.com", "a,b", "*.example.com", "api:0x", "a_b", ""]) {
    expect(() => endpoint(text)).toThrow("Expected HOST or HOST:PORT, such as api.example.com");
  }
  const names = ["api.example.com", "*.example.org", "10.0.0.9", "fd00::9"];
  expect(settingsWith("--apiserver-cert-extra-sans", names.join(", ")).certSans).toEqual(names);
  for (const text of ["api:443", "a.*.org", "a,,b_c"]) {
    expect(() => settingsWith("--apiserver-cert-extra-sans", text)).toThrow(
      "Expected DNS names or IP addresses",
    );
  }
});
