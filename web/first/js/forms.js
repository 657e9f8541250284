/** Sign-in, registration, set-up and password reset. Each page calls `done` once the user is signed in. */

import { authenticate } from "./api.js";
import { HOME, onSubmit, showPage } from "./dom.js";

const SIGN_IN_ERRORS = { unauthorized: "That name and password do not match." };
const REGISTER_ERRORS = {
    registration_closed: "You need a valid invite to register here. Ask a member for a link.",
    conflict: "That name is taken.",
};
const SET_UP_ERRORS = { unauthorized: "This link was already used, or the server has printed a newer one." };
const RESET_ERRORS = { unauthorized: "This link was already used or has expired. Sign in, or ask for a new link." };

/** The code of an invite link, `/?invite=CODE`. */
export const inviteCode = () => new URLSearchParams(location.search).get("invite");

export const showSignedOut = (done) => (inviteCode() ? showRegister(done) : showSignIn(done));

function showSignIn(done) {
    const page = showPage("sign-in-page");
    page.register.onclick = () => showRegister(done);
    onSubmit(page.form, (values) => signIn(values, done), SIGN_IN_ERRORS);
}

async function signIn({ name, password, totp }, done) {
    try {
        await authenticate("/auth/login", { name: name.trim(), password, totp });
        done();
    } catch (error) {
        if (error.code !== "password_change_required") throw error;
        showNewPassword(name.trim(), password, done);
    }
}

function showRegister(done) {
    const page = showPage("register-page");
    page.invite.value = inviteCode() ?? "";
    page.signIn.onclick = () => showSignIn(done);
    const body = (values) => ({ ...values, invite: values.invite.trim() || undefined });
    onSubmit(page.form, (values) => enter("/auth/register", body(values), done), REGISTER_ERRORS);
}

/** `/setup#TOKEN`, the link that a new node prints. */
export function showSetUp(done) {
    if (!location.hash) return showIncompleteLink();
    const setUp = (values) => enter("/setup", { ...values, token: location.hash.slice(1) }, done);
    onSubmit(showPage("setup-page").form, setUp, SET_UP_ERRORS);
}

/** `/reset#NAME:PASSWORD`, the link with a one-time password that an operator hands out. */
export function showReset(done) {
    const [, name, password] = /^#([^:]+):(.+)$/.exec(location.hash) ?? [];
    if (name) showNewPassword(name, password, done);
    else showIncompleteLink();
}

function showNewPassword(name, password, done) {
    const page = showPage("reset-page");
    page.name.textContent = name;
    onSubmit(page.form, (values) => enter("/auth/password", { ...values, name, password }, done), RESET_ERRORS);
}

function showIncompleteLink() {
    showPage("incomplete-link-page").home.href = HOME;
}

/** Signs in and removes the link's used secret from the address. */
async function enter(path, body, done) {
    await authenticate(path, body);
    history.replaceState(null, "", HOME);
    done();
}
