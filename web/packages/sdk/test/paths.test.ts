import { expect, test } from "vitest";
import { Api } from "../src/api.ts";

test("s12: crafted id cannot traverse to another route", async () => {
    const asked: string[] = [];
    const fetch = async (address: unknown) => {
        asked.push(String(address));
        return Response.json({});
    };
    const api = new Api({ fetch, cookies: false });
    for (const id of ["..", "../admin", "..\\admin", "%2e%2E", ".\t.", ".%2e"]) {
        await expect(api.request("GET", `/v1/rooms/${id}/messages`)).rejects.toMatchObject({ code: "not_found" });
    }
    const ordinary = ["/v1/communities/C/categories/a..b", "/v1/search?q=../a\\b"];
    for (const path of ordinary) await api.request("GET", path);
    expect(asked).toEqual(ordinary);
});
