import { screen } from "@testing-library/preact";
import { expect, test, vi } from "vitest";
import { click, node, refusal, show } from "@/testing/views.ts";
import { MailLinkPage } from "./mail-link-page.tsx";
import { ProviderCallback } from "./provider-callback.tsx";

// The real one needs React.
vi.mock("wouter/use-browser-location", () => ({
    navigate: () => {},
    useLocationProperty: (read: () => string) => read(),
}));

test.each([
    ["confirm", "/v1/mail/confirm", "Confirm address", "Your email address is confirmed"],
    ["stop", "/v1/mail/stop/t", "Stop digests", "No more digests"],
])("mail's link to %s does nothing until its button is clicked", async (kind, path, button, done) => {
    const calls = node.on(`POST ${path}`, () => null);
    history.replaceState(null, "", `/mail#${kind}.t`);
    await show(<MailLinkPage />);
    await screen.findByRole("button", { name: button });
    expect(calls).toHaveLength(0);
    await click("button", button);
    await screen.findByRole("heading", { name: done });
    expect(calls).toHaveLength(1);
});

test("claim link waits for a click too, and then says that it has expired", async () => {
    node.on("POST /v1/claims/mail/open", () => refusal(404, "not_found", "expired"));
    history.replaceState(null, "", "/mail#claim.t");
    await show(<MailLinkPage />);
    await click("button", "Claim your messages");
    await screen.findByRole("heading", { name: "This link no longer works" });
});

test("provider that refuses the server's settings is not blamed on cookies", async () => {
    history.replaceState(null, "", "/signed-in#error=unauthorized&field=provider");
    await show(<ProviderCallback />);
    await screen.findByText(/contact its administrator/);
});
