import { withInstalledManual } from '../base/manual-path.ts';
import { html, type Markup } from './markup.ts';

/**
 * The HTML document is self-contained. This policy blocks scripts and network requests, whatever text the document
 * contains.
 */
const CONTENT_SECURITY_POLICY = "default-src 'none'; style-src 'unsafe-inline'";

export const renderDocument = (title: string, css: string, body: Markup): string =>
  withInstalledManual(
    html`<!doctype html>
<html lang="en">
<head>
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="${CONTENT_SECURITY_POLICY}">
<meta name="color-scheme" content="light dark">
<title>${title}</title>
<style>${{ markup: css }}</style>
</head>
${body}
</html>
`.markup,
  );

/**
 * Returns a table. On a phone, each row becomes a card whose cells name their column. The roles keep it a table for
 * screen readers.
 */
export const renderTable = <Cell extends string | Markup>(
  columns: readonly string[],
  rows: readonly (readonly Cell[])[],
  getCellClass: (cell: Cell) => string = () => '',
): Markup =>
  html`<table role="table"><thead role="rowgroup"><tr role="row">${columns.map(
    (column) => html`<th role="columnheader" scope="col">${column}</th>`,
  )}</tr></thead><tbody role="rowgroup">${rows.map(
    (cells) =>
      html`<tr role="row">${cells.map(
        (cell, index) =>
          html`<td role="cell" data-column="${columns[index] ?? ''}" class="${getCellClass(cell)}">${cell}</td>`,
      )}</tr>`,
  )}</tbody></table>`;
