/** German texts for the first script. */

import type { coreEnglish } from "../en-core.ts";

export const core: Record<keyof typeof coreEnglish, string> = {
    "common.retry": "Noch einmal versuchen",
    "common.loading": "Lädt …",
    "common.someone": "Jemand",

    "composer.placeholder": "Nachricht an {room}",
    "composer.label": "Nachricht schreiben",
    "composer.thread": "Im Thread antworten",
    "composer.archived": "Dieser Raum ist archiviert und schreibgeschützt.",
    "composer.noPermission": "Du hast keine Berechtigung, hier Nachrichten zu senden.",

    "error.offline": "Der Server ist nicht erreichbar. Prüfe deine Verbindung und versuche es noch einmal.",
    "error.rateLimited": "Zu viele Anfragen. Versuche es in {seconds|one:# Sekunde|other:# Sekunden} noch einmal.",
    "error.automod": "Die Regel „{rule}“ dieser Community erlaubt diesen Text nicht.",
    "error.automodOf": "Die Regel „{rule}“ von {name} erlaubt diesen Text nicht.",
    "error.busy": "Der Server ist ausgelastet. Versuche es gleich noch einmal.",
    "error.internal":
        "Auf dem Server ist etwas schiefgegangen. Versuche es noch einmal oder wende dich an die Administration.",
    "error.signedOut": "Du wurdest abgemeldet. Melde dich neu an, um weiterzumachen.",

    "markdown.role": "@Rolle",
    "markdown.unknownRoom": "unbekannter Raum",
    "markdown.showSpoiler": "Spoiler: anzeigen",
    "markdown.done": "Erledigt:",
    "markdown.toDo": "Zu tun:",

    "messages.label": "Nachrichten in {room}",
    "messages.empty": "Noch keine Nachrichten. Sag Hallo.",
    "messages.beginning": "Hier beginnt {room}.",
    "messages.beginningDirect": "Hier beginnt dein Gespräch mit {room}.",
    "messages.today": "Heute",
    "messages.yesterday": "Gestern",
    "messages.new": "Neu",
    "messages.goToDate": "Zu einem Datum",
    "messages.edited": "(bearbeitet)",
    "messages.deleted": "Diese Nachricht wurde gelöscht.",
    "messages.fileRemoved": "Eine Datei wurde entfernt.",
    "messages.pinned": "Angeheftet",
    "messages.answerTo": "Antwort auf",
    "messages.quoteGone": "Die ursprüngliche Nachricht ist nicht verfügbar.",
    "messages.replies": "{count|one:# Antwort|other:# Antworten}",
    "messages.reactions": "Reaktionen",
    "messages.reacted": "{emoji}: {count|one:# Person|other:# Personen}",
    "messages.people": "{count|one:# Person|other:# Personen}",
    "messages.react": "Reagieren",
    "messages.threadTitle": "Thread",
    "messages.edit": "Bearbeiten",

    "people.imported": "importiert",

    "rooms.rooms": "Räume",
    "rooms.conversation": "Gespräch",
    "rooms.unread": "ungelesen",
    "rooms.mentions": "{count|one:# Erwähnung|other:# Erwähnungen}",
    "rooms.jump": "Springen zu …",
    "rooms.newRoomIn": "Neuer Raum in {category}",
    "rooms.favourites": "Favoriten",
    "rooms.draft": "Entwurf",
    "rooms.muted": "stumm",
    "rooms.back": "Zurück zur Liste",

    "shell.skip": "Zum Nachrichtenfeld springen",
    "shell.reload": "Neu laden",
    "shell.failed": "Etwas ist schiefgegangen. Lade die Seite neu.",
    "shell.missing": "Dieser Teil der Seite lässt sich nicht laden. Prüfe deine Verbindung, dann lade neu.",
    "shell.goHome": "Zu deinen Räumen",

    "status.online": "Online",
    "status.idle": "Abwesend",
    "status.dnd": "Nicht stören",
    "status.invisible": "Unsichtbar",
    "status.offline": "Offline",
};
