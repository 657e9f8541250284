/** Polls, forwards, saved messages with reminders, and scheduled messages. */

import { button, confirm, inOwnCommunity, section } from "../club.mjs";
import { choose, holds, sees } from "../room.mjs";

export default function polls({ node, open }) {
    return inOwnCommunity(node, ["paula", "pieter"], async ({ api, room, as }) => {
        const { id: galley } = await as("paula", "POST", `${api}/rooms`, { name: "galley" });
        await as("paula", "POST", `/v1/rooms/${room}/messages`, { text: "High tide is at noon." });
        const [paula, pieter] = await Promise.all(
            ["paula", "pieter"].map((name) => open(name, { path: `/rooms/${room}` })),
        );
        const more = async (page, name) => {
            await button(page, "Poll or scheduled message").click();
            await page.getByRole("menuitem", { name }).click();
        };
        await more(paula, "Create a poll");
        await paula.getByLabel("Question").fill("When do we leave?");
        await paula.getByRole("textbox", { name: "Answer 1" }).pressSequentially("Noon\nDusk");
        await confirm(paula, "Send poll");
        await pieter.getByRole("radio", { name: /Noon/ }).check();
        await pieter.getByRole("radio", { name: /Dusk/ }).check();
        await paula.getByRole("radio", { name: /Dusk/ }).check();
        await pieter.getByRole("radio", { name: "Dusk 2" }).waitFor();
        await button(paula, "Close poll").click();
        await confirm(paula, "Close poll");
        await pieter.getByText("2 people have voted · Closed").waitFor();

        await choose(pieter, "High tide", "Forward");
        await pieter.getByLabel("To", { exact: true }).selectOption({ label: "#galley" });
        await confirm(pieter, "Forward");
        await section(pieter, "galley");
        await pieter.getByRole("link", { name: /Forwarded from Paula/ }).click();
        await pieter.waitForURL(new RegExp(`/rooms/${room}`));

        await choose(pieter, "High tide", "Remind me");
        await button(pieter, "Tomorrow morning").click();
        await confirm(pieter, "Save");
        await pieter.getByRole("textbox").fill("Good morning, @paula");
        await more(pieter, "Send later");
        await confirm(pieter, "Schedule");
        await holds(pieter.getByRole("textbox"), "");
        await pieter.getByRole("link", { name: /^Inbox/ }).click();
        await pieter.getByText("Saved", { exact: true }).click();
        await pieter
            .getByRole("main")
            .getByText(/Reminder set for/)
            .waitFor();
        await pieter.getByRole("main").getByText("Scheduled", { exact: true }).click();
        await pieter.getByRole("main").getByText("Good morning, @Paula").waitFor();

        // The form offers only whole minutes, so the API moves both due times to a few seconds from now.
        const soon = () => new Date(Date.now() + 5_000).toISOString();
        const [{ key, text }] = (await as("pieter", "GET", "/v1/users/@me/scheduled")).items;
        await as("pieter", "PUT", `/v1/users/@me/scheduled/${key}`, { room, text, send_at: soon() });
        await sees(paula, "Good morning");
        await pieter.getByText("No scheduled messages").waitFor();
        await as("pieter", "PUT", `/v1/users/@me/saved/${galley}/1`, { remind_at: soon() });
        await pieter.getByText("You asked to be reminded of a message").waitFor();
    });
}
