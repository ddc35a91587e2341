import { describe, expect, it } from "vitest";
import { isTimeZone } from "./time-zones.ts";

describe("isTimeZone()", () => {
  it.each(["UTC", "Asia/Seoul", "Asia/Kolkata", "Asia/Calcutta", "EST5EDT", "Etc/GMT+9"])(
    "accepts %s",
    (name) => expect(isTimeZone(name)).toBe(true),
  );

  it.each(["PST", "IST", "utc", "asia/seoul", "Asia/", "../UTC", "Nowhere", "+09:00"])(
    "rejects %s",
    (name) => expect(isTimeZone(name)).toBe(false),
  );
});
