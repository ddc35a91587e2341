import { describe, expect, it } from "vitest";
import { formatCheck } from "./value-formats.ts";

describe("formatCheck()", () => {
  it.each([
    ["bsonobjectid", "507f1f77bcf86cd799439011", "507f1f77"],
    ["byte", "aGk=", "aGk"],
    ["cidr", "10.0.0.0/8", "10.0.0.0"],
    ["creditcard", "4242-4242-4242-4242", "4242-4242-4242-4243"],
    ["date", "2024-02-29", "2023-02-29"],
    ["date-time", "2024-02-29T10:00:00.5Z", "2024-02-29T24:00:00Z"],
    ["duration", "1h30m", "soon"],
    ["duration", "3 days", "3 suns"],
    ["email", "Anna <anna@example.com>", "anna.example.com"],
    ["hexcolor", "#fff", "#ffg"],
    ["hostname", "db-1.example.com", "db_1.example.com"],
    ["ipv4", "10.0.0.01", "10.0.0.256"],
    ["ipv6", "2001:db8::1", "10.0.0.1"],
    ["isbn", "978-0321751041", "978-0321751042"],
    ["isbn10", "0321751043", "0321751044"],
    ["k8s-long-name", "a.b-c", "a..b"],
    ["k8s-short-name", "a-b", "a.b"],
    ["mac", "00:00:5e:00:53:01", "00:00:5e:00:53"],
    ["mac", "0000.5e00.5301", "0000.5e00"],
    ["rgbcolor", "rgb(255, 0, 10)", "rgb(256, 0, 10)"],
    ["ssn", "123-45-6789", "123-456-789"],
    ["uri", "https://example.com/a?b=c", "example.com"],
    ["uri", "/path", "a path"],
    ["uri", "postgres://a:5432,b:5432/db", "postgres://a:5432,b:port/db"],
    ["uuid", "123E4567-e89b-12d3-a456-426614174000", "123e4567"],
    ["uuid4", "123e4567-e89b-42d3-a456-426614174000", "123e4567-e89b-12d3-a456-426614174000"],
  ])("%s accepts %j and rejects %j", (format, right, wrong) => {
    expect([right, wrong].map((text) => formatCheck(format)?.(text))).toEqual([true, false]);
  });

  it("ignores formats that Kubernetes does not know", () => {
    expect(formatCheck("quantity")).toBeUndefined();
  });
});
