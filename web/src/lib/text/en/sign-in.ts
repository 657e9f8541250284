export const signIn = {
    "signIn.title": "Sign in",
    "signIn.intro": "Your communities are where you left them.",
    "signIn.introAddress": "Sign in to open what you came for.",
    "signIn.introCommunity": "{community} is open to everybody. Sign in, or create an account to join.",
    "signIn.name": "Username",
    "signIn.password": "Password",
    "signIn.submit": "Sign in",
    "signIn.mistake": "That username and password do not match.",
    "signIn.forgotten": "Forgotten your password?",
    "signIn.forgottenHelp": "Ask whoever runs this server. They can give you a link on which you choose a new one.",
    "signIn.new": "New here?",
    "signIn.toRegister": "Create an account",
} as const;
