/** A real OpenID provider on loopback, at which anybody signs in by typing a name. */

import { generateKeyPairSync } from "node:crypto";
import { createServer } from "node:http";
import { text } from "node:stream/consumers";
import Provider from "oidc-provider";
import { freePort } from "./node.mjs";

export const SECRET = "a secret with + and /";

/** `groups` maps names to groups, and may change later. The host is `localhost`, so it is cross-site to a node. */
export async function startProvider(nodeUrl, groups = {}) {
    const port = await freePort();
    const issuer = `http://localhost:${port}`;
    const key = generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" });
    const show = (body) => (context, form) => {
        context.body = `<!doctype html><title>Provider</title>${body(form)}`;
    };
    const provider = new Provider(issuer, {
        clients: [
            {
                client_id: "hubbub-client",
                client_secret: SECRET,
                grant_types: ["authorization_code", "client_credentials"],
                redirect_uris: [`${nodeUrl}/v1/auth/oidc/company/callback`],
                backchannel_logout_uri: `${nodeUrl}/v1/auth/oidc/company/logout`,
                backchannel_logout_session_required: true,
            },
        ],
        jwks: { keys: [key] },
        cookies: { keys: ["only for tests"] },
        pkce: { required: () => true },
        ttl: { AccessToken: 600, ClientCredentials: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
        claims: { profile: ["name", "preferred_username", "roles"], email: ["email", "email_verified"] },
        findAccount: (_, id) => ({
            accountId: id,
            claims: () => ({ sub: id, preferred_username: id, name: `${id} Example`, roles: groups[id] ?? [] }),
        }),
        features: {
            devInteractions: { enabled: false },
            backchannelLogout: { enabled: true },
            clientCredentials: { enabled: true },
            resourceIndicators: {
                getResourceServerInfo: () => ({ scope: "chat", audience: "hubbub", accessTokenFormat: "jwt" }),
            },
            rpInitiatedLogout: {
                logoutSource: show(
                    (form) => `${form}<button form="op.logoutForm" name="logout" value="yes">Leave</button>`,
                ),
                postLogoutSuccessSource: show(() => "Left"),
            },
        },
        renderError: show(({ error }) => error),
        // The node that it notifies is on loopback.
        fetch: (url, { dispatcher: _, ...options }) => fetch(url, options),
    });
    const callback = provider.callback();
    const server = createServer(async (request, response) => {
        if (!request.url.startsWith("/interaction/")) return callback(request, response);
        if (request.method === "GET") {
            return response
                .setHeader("content-type", "text/html")
                .end('<form method="post"><input name="id" aria-label="Who">');
        }
        const accountId = new URLSearchParams(await text(request)).get("id");
        const grant = new provider.Grant({ accountId, clientId: "hubbub-client" });
        grant.addOIDCScope("openid profile email");
        await provider.interactionFinished(request, response, {
            login: { accountId },
            consent: { grantId: await grant.save() },
        });
    });
    await new Promise((listening) => server.listen(port, "127.0.0.1", listening));
    return { issuer, stop: () => server.close().closeAllConnections() };
}
