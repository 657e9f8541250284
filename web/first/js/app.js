/** Entry point: chooses the page from the address and the session. */

import { isSignedIn } from "./api.js";
import { showChat } from "./chat.js";
import { showReset, showSetUp, showSignedOut } from "./forms.js";

// A second set-up or reset link in the same tab changes only the fragment. The chat replaces this handler.
window.onhashchange = () => location.reload();

if (location.pathname.endsWith("/setup")) showSetUp(showChat);
else if (location.pathname.endsWith("/reset")) showReset(showChat);
else if (isSignedIn()) showChat();
else showSignedOut(showChat);
