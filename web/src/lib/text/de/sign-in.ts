export const signIn = {
    "signIn.title": "Anmelden",
    "signIn.intro": "Deine Communitys sind da, wo du sie gelassen hast.",
    "signIn.introAddress": "Melde dich an, um zu öffnen, was du sehen wolltest.",
    "signIn.introCommunity": "{community} ist offen für alle. Melde dich an, oder lege ein Konto an, um beizutreten.",
    "signIn.name": "Benutzername",
    "signIn.password": "Passwort",
    "signIn.submit": "Anmelden",
    "signIn.mistake": "Benutzername und Passwort passen nicht zusammen.",
    "signIn.forgotten": "Passwort vergessen?",
    "signIn.forgottenHelp":
        "Frage die Leute, die diesen Server betreiben. Sie können dir einen Link geben, auf dem du ein neues wählst.",
    "signIn.new": "Neu hier?",
    "signIn.toRegister": "Konto anlegen",
};
