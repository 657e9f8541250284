import { screen } from "@testing-library/preact";
import { expect, test } from "vitest";
import { show } from "@/testing/views.ts";
import { MessageLink } from "./message-link.tsx";

test.each(["/rooms/R", "//other.example", "/\\other.example"])("s24: local link to %s stays on site", async (path) => {
    await show(
        <MessageLink href={location.origin + path} words="there">
            there
        </MessageLink>,
    );
    expect(screen.getByRole<HTMLAnchorElement>("link").origin).toBe(location.origin);
});
