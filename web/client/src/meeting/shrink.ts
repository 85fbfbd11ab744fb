// Makes photos smaller before they are uploaded. Drawing them anew also removes their metadata, such as the location.

// The longest side in pixels. Handwriting on a board stays readable, and a photo takes about half a megabyte.
const longest = 2000;
const quality = 0.85;

// shrink returns a smaller photo. It returns any other file unchanged, as well as a picture that this browser cannot
// read: the gateway checks them.
export async function shrink(file: Blob): Promise<Blob> {
  if (!file.type.startsWith("image/")) return file;
  let picture: ImageBitmap;
  try {
    picture = await createImageBitmap(file, { imageOrientation: "from-image" });
  } catch {
    return file;
  }
  const scale = Math.min(1, longest / Math.max(picture.width, picture.height));
  const canvas = document.createElement("canvas"),
    pen = canvas.getContext("2d");
  canvas.width = Math.max(1, Math.round(picture.width * scale));
  canvas.height = Math.max(1, Math.round(picture.height * scale));
  if (!pen) return file;
  pen.fillStyle = "#fff"; // JPEG has no transparency: without this, transparent parts turn black
  pen.fillRect(0, 0, canvas.width, canvas.height);
  pen.drawImage(picture, 0, 0, canvas.width, canvas.height);
  picture.close();
  const drawn = await new Promise<Blob | null>((done) => canvas.toBlob(done, "image/jpeg", quality));
  return drawn ?? file;
}
