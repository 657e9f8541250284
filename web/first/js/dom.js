/** Templates and forms. Users' text reaches the page only through `textContent` and attributes, never as HTML. */

/** The page's address: `/first/` on every node, and also `/` on a node without the full client. */
export const HOME = location.pathname.startsWith("/first") ? "/first/" : "/";

/** Copies a template of `index.html`. Returns its `root` and every element with a `data-part`, by that name. */
export function clone(id) {
    const root = document.importNode(document.getElementById(id).content.firstElementChild, true);
    const parts = [...root.querySelectorAll("[data-part]")].map((element) => [element.dataset.part, element]);
    return { root, ...Object.fromEntries(parts) };
}

/** Replaces the current page with a template. */
export function showPage(id) {
    const page = clone(id);
    document.getElementById("view").replaceChildren(page.root);
    document.title = `${page.root.querySelector("h1").textContent} · Hubbub`;
    page.root.querySelector("input")?.focus();
    return page;
}

/** Runs `action` with the form's values, one submission at a time. `messages` rewords errors by their code. */
export function onSubmit(form, action, messages = {}) {
    const alert = form.querySelector("[role=alert]");
    form.onsubmit = async (event) => {
        event.preventDefault();
        if (form.ariaBusy) return;
        form.ariaBusy = "true";
        alert.textContent = "";
        try {
            await action(Object.fromEntries(new FormData(form)));
        } catch (error) {
            const field = form.elements[error.field];
            const needsCode = field?.name === "totp";
            if (needsCode) field.hidden = field.disabled = field.labels[0].hidden = false;
            alert.textContent = (!needsCode && messages[error.code]) || error.message;
            field?.focus();
        }
        form.ariaBusy = null;
    };
}
