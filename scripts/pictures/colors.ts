/** These colors are legible on both white and black, because a page's theme may differ from the system's. */
export const GREY = "#7d8590";
export const BLUE = "#2f81f7";
export const RED = "#e5534b";
