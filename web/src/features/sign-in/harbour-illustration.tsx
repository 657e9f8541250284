import css from "./harbour-illustration.module.css";

/** The sign-in illustration: a harbour with boats. */
export default function HarbourIllustration() {
    return (
        <svg viewBox="0 0 800 1000" preserveAspectRatio="xMidYMid slice">
            <title>HarbourIllustration</title>
            <defs>
                <linearGradient id="sky" x1="0" y1="0" x2="0" y2="1">
                    <stop className={css.sky1} />
                    <stop className={css.sky2} offset="0.6" />
                    <stop className={css.sky3} offset="1" />
                </linearGradient>
                <linearGradient id="sea" x1="0" y1="0" x2="0" y2="1">
                    <stop className={css.sea1} />
                    <stop className={css.sea2} offset="1" />
                </linearGradient>
                <linearGradient id="beam">
                    <stop className={css.beam1} />
                    <stop className={css.beam2} offset="1" />
                </linearGradient>
            </defs>
            <rect width="800" height="570" fill="url(#sky)" />
            <g className={css.stars}>
                <circle cx="120" cy="90" r="2" />
                <circle cx="262" cy="168" r="1.5" />
                <circle cx="356" cy="62" r="2" />
                <circle cx="470" cy="206" r="1.5" />
                <circle cx="590" cy="98" r="2.2" />
                <circle cx="702" cy="176" r="1.6" />
                <circle cx="204" cy="286" r="1.4" />
                <circle cx="664" cy="322" r="1.4" />
            </g>
            <circle className={css.glow} cx="520" cy="500" r="150" />
            <circle className={css.sun} cx="520" cy="500" r="84" />
            <path className={css.far} d="M0 570v-64c64-26 140-24 214 4s122 32 196 28 128-30 206-36 132 6 184 22v46z" />
            <path className={css.near} d="M0 570V462c52-8 104 8 146 40s84 56 150 68z" />
            <path fill="url(#beam)" d="m92 372 560-92v150z" />
            <path className={css.tower} d="M78 468h28l-5-84H83z" />
            <path className={css.stripe} d="m81.5 410 21 0 1.3 20h-23.6z" />
            <path className={css.near} d="M80 384h24v-6H80zM84 366l8-10 8 10z" />
            <path className={css.lamp} d="M85 366h14v12H85z" />

            <rect y="570" width="800" height="430" fill="url(#sea)" />
            <path className={css.glitter} d="M452 590h136M470 608h88M496 626h72M484 646h40M520 664h34M506 684h18" />
            <Boat at="translate(668 610) scale(0.42)" sail={css.paper} />
            <path className={css.wave1} d="M0 668q50-16 100 0t100 0 100 0 100 0 100 0 100 0 100 0 100 0v332H0z" />
            <Boat at="translate(196 748) scale(0.86)" sail={css.coral} />
            <path className={css.wave2} d="M-60 764q65-20 130 0t130 0 130 0 130 0 130 0 130 0 130 0v236H-60z" />
            <Boat at="translate(548 872) scale(1.36)" sail={css.paper} />
            <path className={css.wave3} d="M-20 900q80-22 160 0t160 0 160 0 160 0 160 0 160 0v100H-20z" />
        </svg>
    );
}

/** A boat with a speech bubble as its sail. */
function Boat({ at, sail }: { at: string; sail: string | undefined }) {
    return (
        <g transform={at}>
            <g className={css.boat}>
                <path className={css.mast} d="M-6 8v-118" />
                <path
                    className={sail}
                    d="M-62-112a20 20 0 0 1 20-20h96a20 20 0 0 1 20 20v44a20 20 0 0 1-20 20H18L-6-22v-26h-36a20 20 0 0 1-20-20z"
                />
                <path className={css.words} d="M-38-104h86M-38-82h52" />
                <path className={css.hull} d="M-76-11C-42 3 36 3 78-13 72 22 53 38 24 38h-50C-54 38-70 18-76-11z" />
            </g>
        </g>
    );
}
