/** The page of a site in maintenance. */

const STYLE = 'max-width: 40em; margin: 20vh auto; padding: 0 1em; font: 1.2em system-ui; white-space: pre-line';

/** Returns Caddy's handler for all requests of the site. */
export function maintenanceHandler(text: string): object {
  // Escapes the special characters of HTML, and those of Caddy's placeholders.
  const escaped = text.replaceAll(/[&<>{}\\]/g, (character) => `&#${character.charCodeAt(0)};`);
  const page = [
    '<!doctype html>',
    '<meta name="viewport" content="width=device-width">',
    '<title>Maintenance</title>',
    `<p style="${STYLE}">${escaped}</p>`,
  ];
  return {
    handler: 'static_response',
    status_code: 503,
    headers: { 'Content-Type': ['text/html; charset=utf-8'], 'Cache-Control': ['no-store'] },
    body: `${page.join('\n')}\n`,
  };
}
