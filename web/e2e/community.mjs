/** A small community that looks like a real one: for journeys, screenshots and development. */

import { call, PASSWORD } from "./node.mjs";

const PEOPLE = [
    "ana:Ana Ferreira",
    "yuki:Yuki Tanaka",
    "maren:Maren Lindqvist",
    "sol:Sol Okafor",
    "priya:Priya Raman",
    "dmitri:Dmitri Volk",
    "tomas:Tomás Rey",
];

const ROOMS = [
    { name: "announcements", kind: "announcement", topic: "News of the harbour. Quiet on purpose." },
    { name: "tides", topic: "When to go out, and when to stay in" },
    { name: "boat-shed", topic: "Repairs, tools, and who has borrowed them" },
    { name: "night-watch", topic: "Who looks after the lights this week", private: true },
];

const MESSAGES = [
    ["ana", "Good morning! The new pontoon is in the water. It took **three** people and one very patient heron."],
    ["maren", "Saw it from the ferry. Is the lower ladder meant to be *under* the water?"],
    ["ana", "At high tide, yes. That is how you know it is high tide."],
    [
        "yuki",
        "I wrote down what we agreed on yesterday:\n\n- dinghies on the left\n- anything with an engine on the right\n- the canoe wherever it likes",
    ],
    ["dmitri", "The canoe has always done that."],
    ["sol", "> anything with an engine on the right\n\nDoes my coffee machine count?"],
    [
        "priya",
        "Here is the script that reads the gauge, for who wants to try it at home:\n\n```python\ndef level(raw):\n    return round(raw * 0.0125 - 0.4, 2)\n\nprint(level(192))\n```",
    ],
    ["tomas", "Works here with `python3`, thank you! The second digit jumps about when the ferry passes."],
    ["priya", "It would. We could take the median of five readings."],
    ["yuki", "Median of five is what the lighthouse does too: https://example.org/lighthouse/readings"],
    ["maren", "Could somebody bring the long ropes back on Saturday? The ones that are ~~blue~~ used to be blue."],
    ["sol", "They are in my car. They have been in my car since March."],
    ["ana", "<@{sol}> you are forgiven if you bring cake as well."],
];

/** Creates the users, rooms and messages. Returns their ids, and the users' tokens. */
export async function makeCommunity({ url, setupToken }) {
    const people = {};
    for (const [at, person] of PEOPLE.entries()) {
        const [name, display] = person.split(":");
        const body = { name, password: PASSWORD, display };
        const session = at
            ? await call(url, null, "POST", "/v1/auth/register", body)
            : await call(url, null, "POST", "/v1/setup", { ...body, token: setupToken });
        people[name] = { id: session.user.id, token: session.access_token };
    }
    const as = (name, method, path, body, headers) => call(url, people[name].token, method, path, body, headers);
    const community = await as("ana", "POST", "/v1/communities", {
        name: "Rivermouth",
        description: "Everybody who keeps something afloat between the bridge and the sea.",
        public: true,
    });
    for (const { name } of PEOPLE.slice(1).map((person) => ({ name: person.split(":")[0] }))) {
        await as(name, "PUT", `/v1/communities/${community.id}/members/@me`);
    }
    const rooms = {};
    for (const room of ROOMS) {
        rooms[room.name] = (await as("ana", "POST", `/v1/communities/${community.id}/rooms`, room)).id;
    }
    const { items } = await as("ana", "GET", `/v1/communities/${community.id}/rooms`);
    rooms.general = items.find((room) => room.name === "general").id;

    const said = [];
    for (const [name, text] of MESSAGES) {
        const named = text.replace(/\{(\w+)\}/g, (_, who) => people[who].id);
        said.push(await as(name, "POST", `/v1/rooms/${rooms.general}/messages`, { text: named }));
    }
    const react = (name, at, emoji) =>
        as(name, "PUT", `/v1/rooms/${rooms.general}/messages/${said[at].seq}/reactions/${encodeURIComponent(emoji)}`);
    for (const [name, at, emoji] of [
        ["maren", 0, "🎉"],
        ["yuki", 0, "🎉"],
        ["sol", 0, "🐦"],
        ["ana", 4, "😄"],
        ["priya", 4, "😄"],
        ["tomas", 12, "🍰"],
    ]) {
        await react(name, at, emoji);
    }
    await as("ana", "PUT", `/v1/rooms/${rooms.general}/pins/${said[3].seq}`);
    const thread = await as("tomas", "POST", `/v1/rooms/${rooms.general}/messages/${said[6].seq}/thread`, {
        title: "Reading the gauge",
    });
    for (const [name, text] of [
        ["tomas", "Which pin is the sensor on?"],
        ["priya", "17, with the resistor from the drawer that says *do not open*."],
        ["tomas", "I opened it."],
    ]) {
        await as(name, "POST", `/v1/rooms/${thread.room}/messages`, { text });
    }
    await as("maren", "POST", `/v1/rooms/${rooms.tides}/messages`, {
        text: `High water at 14:20 on Saturday, <@${people.ana.id}>. Bring boots.`,
    });
    await as("yuki", "POST", `/v1/rooms/${rooms["boat-shed"]}/messages`, {
        text: "The drill is back. The drill bits are *mostly* back.",
    });
    // Ana opens the conversation, so that she does not get it as a message request.
    const direct = await as("ana", "POST", "/v1/dms", { users: [people.yuki.id] });
    await as("yuki", "POST", `/v1/rooms/${direct.id}/messages`, { text: "Do you have the key to the shed?" });
    return { people, community, rooms: { ...rooms, thread: thread.room, direct: direct.id }, said };
}
