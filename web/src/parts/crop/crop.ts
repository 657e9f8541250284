/** A square within a picture, in the picture's pixels. Pure. */

export interface Size {
    readonly width: number;
    readonly height: number;
}

export interface Crop {
    readonly left: number;
    readonly top: number;
    readonly side: number;
}

export const ZOOM_MAX = 5;

const clamp = (value: number, min: number, max: number) => Math.min(max, Math.max(min, value));
const shorterSide = ({ width, height }: Size) => Math.min(width, height);

const within = (picture: Size, { left, top, side }: Crop): Crop => ({
    left: clamp(left, 0, picture.width - side),
    top: clamp(top, 0, picture.height - side),
    side,
});

/** The largest square, in the middle. */
export function centred(picture: Size): Crop {
    const side = shorterSide(picture);
    return { left: (picture.width - side) / 2, top: (picture.height - side) / 2, side };
}

export const zoomOf = (picture: Size, crop: Crop): number => shorterSide(picture) / crop.side;

/** Moves the picture under the square, by fractions of the square's side. */
export const dragged = (picture: Size, { left, top, side }: Crop, right: number, down: number): Crop =>
    within(picture, { left: left - right * side, top: top - down * side, side });

/** Zooms around the middle of the square. */
export function zoomed(picture: Size, crop: Crop, zoom: number): Crop {
    const side = shorterSide(picture) / clamp(zoom, 1, ZOOM_MAX);
    const inset = (crop.side - side) / 2;
    return within(picture, { left: crop.left + inset, top: crop.top + inset, side });
}
