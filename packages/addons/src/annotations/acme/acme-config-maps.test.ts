import { expect, it } from "vitest";
import { parseAcmeSettings } from "./acme-config-maps.ts";

it.each([
  [{ sever: "https://a.test" }, 'a key is "sever", expected server, email, ca or owners'],
  [{ server: "http://a.test" }, 'server is "http://a.test", expected an https:// URL'],
  [{ email: "nobody" }, 'email is "nobody", expected one address'],
  [{ ca: "ca.pem" }, 'ca is "ca.pem", expected certificates in PEM format'],
  [{ owners: "a.test" }, 'an entry of owners is "a.test", expected HOST=NAMESPACE'],
])("parseAcmeSettings() refuses %j", (data, text) => {
  expect(parseAcmeSettings(data)).toContain(text);
});

it("parseAcmeSettings() reads the owners of hosts", () => {
  expect(parseAcmeSettings({ owners: "A.test=a,\nb.test=b\n" })).toMatchObject({
    owners: new Map([
      ["a.test", "a"],
      ["b.test", "b"],
    ]),
  });
});
