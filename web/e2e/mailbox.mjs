/** A real SMTP server on loopback that requires STARTTLS and a password, and records each mail. */

import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import PostalMime from "postal-mime";
import { SMTPServer } from "smtp-server";
import { execute, WAIT_MS } from "./deadline.mjs";
import { freePort, until } from "./node.mjs";

const OPENSSL = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mail -keyout key -out cert";
const EXTENSIONS = "-addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=critical,CA:FALSE";

export async function startMailbox() {
    const [port, folder] = [await freePort(), mkdtempSync(join(tmpdir(), "hubbub-mail-"))];
    await execute("openssl", `${OPENSSL} ${EXTENSIONS}`.split(" "), { cwd: folder });
    const mailbox = {
        mails: [],
        /** How many of the next mails get a temporary failure. */
        busyFor: 0,
        env: {
            HUBBUB__MAIL__URL: `smtp://chat%40lab.example:p%2Bss+w@127.0.0.1:${port}?tls=required`,
            HUBBUB__MAIL__CA_FILE: join(folder, "cert"),
        },
        /** Takes the next mail to an address. `link` is the first URL in its text. */
        async next(address) {
            const mail = await until(
                () => mailbox.mails.find(({ to }) => to[0].address === address),
                2 * WAIT_MS,
                `a mail to ${address}`,
            );
            mailbox.mails.splice(mailbox.mails.indexOf(mail), 1);
            return { ...mail, link: mail.text.match(/^http\S+/m)[0] };
        },
        stop() {
            server.close();
            rmSync(folder, { recursive: true });
        },
    };
    const server = new SMTPServer({
        key: readFileSync(join(folder, "key")),
        cert: readFileSync(join(folder, "cert")),
        disableReverseLookup: true,
        closeTimeout: 100,
        onAuth: ({ username, password }, _, done) =>
            `${username} ${password}` === "chat@lab.example p+ss+w" ? done(null, { user: 1 }) : done(new Error("No")),
        async onData(stream, _, done) {
            const mail = await PostalMime.parse(await buffer(stream));
            if (mailbox.busyFor-- > 0) return done(Object.assign(new Error("Later"), { responseCode: 451 }));
            mailbox.mails.push(mail);
            done();
        },
    });
    // Ignore clients that disconnect.
    server.on("error", () => {});
    await new Promise((listening) => server.listen(port, "127.0.0.1", listening));
    return mailbox;
}
