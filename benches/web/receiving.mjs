/** Checks whether memory keeps growing in a page that stays open in a busy room. */

const MESSAGES = 50_000;
/** Messages between two memory measurements. */
const PART = 10_000;
/** The message list grows and is trimmed in cycles, so a measurement averages samples over one cycle. */
const SAMPLES = 4;
const MESSAGES_PER_SAMPLE = 150;

export default async function receiving({ open, writer, community: { rooms } }) {
    const page = await open("ana", { path: `/rooms/${rooms.tides}` });
    await page.getByRole("article").first().waitFor();
    await page.getByRole("main").getByRole("log").press("End");
    const line = await page.context().newCDPSession(page);

    const receive = async (count) => {
        await writer.fill(rooms.tides, count - 1);
        const { seq } = await writer.write(rooms.tides);
        await page.locator(`[role=log] article[data-seq="${seq}"]`).waitFor({ state: "attached", timeout: 60_000 });
    };
    const megabytes = async () => {
        let sum = 0;
        for (let look = 0; look < SAMPLES; look++) {
            await receive(MESSAGES_PER_SAMPLE);
            await line.send("HeapProfiler.collectGarbage");
            sum += (await line.send("Runtime.getHeapUsage")).usedSize / 1e6;
        }
        return sum / SAMPLES;
    };

    const used = [];
    for (let received = 0; received < MESSAGES; received += PART) {
        await receive(PART - SAMPLES * MESSAGES_PER_SAMPLE);
        used.push(await megabytes());
    }
    const [first] = used;
    const changes = used.map((now) => Math.abs(now / first - 1) * 100);
    return [
        {
            what: `memory of scripts after ${PART.toLocaleString("en")} received messages`,
            value: first,
            digits: 1,
            unit: "MB",
        },
        {
            what: `largest change of that up to ${MESSAGES.toLocaleString("en")} messages`,
            value: Math.max(...changes),
            unit: "%",
            most: 10,
        },
    ];
}
