import { REPORT_CSS } from '../../../core/report/style.ts';

/** Extends the report's CSS. Each colored tag also has a text label, so that it is readable in black and white. */
export const AUDIT_CSS = `${REPORT_CSS}
body { --head: #1d3557; --tone: var(--wait); }
.fail, .not-ready { --tone: var(--bad); } .unknown { --tone: var(--done); } .warn { --tone: var(--warn); } .ready { --tone: var(--good); }
header { padding-block: 1.5rem; } header p { margin: .4rem 0 0; font-size: .875rem; } h1 { margin-top: .3rem; }
a { color: inherit; text-underline-offset: .2em; } small { color: var(--faint); font-size: .75rem; }
code { font: .9em ui-monospace, monospace; }
.cards { grid-template-columns: repeat(auto-fit, minmax(12rem, 1fr)); } .cards li { align-content: start; border-color: var(--tone); }
.tag { display: inline-block; place-self: start; padding: .1rem .45rem; border-radius: .25rem; background: var(--tone); color: var(--back); font-size: .72rem; }
td { overflow-wrap: anywhere; } td .tag { white-space: nowrap; } #verdicts td a { font-weight: 600; }
#shared a { display: inline-block; margin-right: .5rem; line-height: 1.5rem; }
.legend { margin: .5rem 0 0; }
.application { padding-top: 1rem; border-top: 2px solid var(--line); }
.title { display: flex; gap: 1rem; align-items: baseline; justify-content: space-between; }
.title h2 { font-size: 1.35rem; } .title .tag { margin-left: .4rem; vertical-align: .2em; } .title a { flex: none; color: var(--faint); font-size: .8rem; }
.columns { display: grid; grid-template-columns: minmax(0, 5fr) minmax(0, 6fr); grid-template-rows: auto 1fr; gap: 0 2rem; align-items: start; }
.diagram { grid-row: span 2; margin-bottom: 1rem; font-size: .82rem; line-height: 1.3; }
.users .box { width: fit-content; min-width: 45%; margin: 0 auto .7rem; }
.regions { position: relative; display: grid; grid-template-columns: repeat(2, minmax(0, 1fr)); gap: .6rem 1rem; padding-top: .8rem; }
.regions::before, .regions::after { content: ""; position: absolute; top: 0; width: 26%; height: .8rem; border: 0 solid var(--wait); box-sizing: border-box; }
.regions::before { right: 50%; border-width: 2px 0 0 2px; border-top-left-radius: .4rem; }
.regions::after { left: 50%; border-width: 2px 2px 0 0; border-style: dashed; border-top-right-radius: .4rem; }
.region { display: grid; grid-template-rows: subgrid; padding: .6rem; border: 1px solid var(--line); border-radius: .5rem; background: var(--card); }
.region p { margin: 0; text-align: center; }
.box { position: relative; display: grid; align-content: center; padding: .3rem .5rem; border: 1px solid var(--tone); border-radius: .3rem; background: var(--back); color: var(--text); text-align: center; }
.box:has(.tag) { border-width: 2px; background: color-mix(in srgb, var(--tone) 8%, var(--back)); } .box .tag { justify-self: center; margin: .15rem 0; }
.box.absent, .box.not-seen { border-style: dashed; font-style: italic; }
.users .box::before, .box:not(:last-child)::before { content: ""; position: absolute; top: 100%; left: calc(50% - 1px); height: .8rem; border-left: 2px solid var(--wait); }
.replica::after { content: ""; position: absolute; top: calc(50% - 5px); right: calc(100% + 2px); width: 2.25rem; height: 10px; background: var(--wait); clip-path: polygon(0 40%, 75% 40%, 75% 0, 100% 50%, 75% 100%, 75% 60%, 0 60%); }
.finding { margin: 0 0 .75rem; padding: .6rem .9rem; border-left: .3rem solid var(--tone); border-radius: .25rem; background: var(--card); color: var(--text); }
.finding h3 { margin: 0; color: var(--faint); font-size: .8rem; font-weight: 400; } .finding h3 .tag { margin-right: .3rem; font-weight: 700; }
.finding p { margin: .35rem 0 0; white-space: pre-line; } .fix { font-size: .9em; }
details { border-top: 1px solid var(--line); font-size: .875em; } summary { padding: .35rem 0; color: var(--faint); cursor: pointer; }
details > :not(summary) { margin: 0 0 .5rem; padding-left: 1.5rem; } .call { display: block; color: var(--faint); }
@media (min-width: 40.01rem) {
  td:first-child { width: 14%; min-width: 7rem; } td:not(:first-child, :last-child), th { padding-right: 1.25rem; white-space: nowrap; }
}
@media screen and (max-width: 48rem) { .columns { grid-template-columns: minmax(0, 1fr); } }
@media (max-width: 40rem) {
  td { grid-template-columns: 8rem minmax(0, 1fr); } td:is(:nth-child(-n + 2), :last-child)::before { display: none; }
  td:nth-child(-n + 2) { display: inline-block; margin-right: .6rem; font-size: 1rem; } td:last-child { display: block; }
}
@page { margin: 14mm 12mm; @bottom-right { content: counter(page) " / " counter(pages); font: 8pt system-ui, sans-serif; } }
@media print {
  :root { color-scheme: light; font-size: 12px; print-color-adjust: exact; -webkit-print-color-adjust: exact; }
  main { padding: 1rem 0 0; } a { text-decoration: none; } .title a, .call { display: none; }
  #verdicts, #shared, #not-checked { break-inside: auto; } .finding { break-inside: avoid; } .title, summary { break-after: avoid; }
  details::details-content { content-visibility: visible; } summary { list-style: none; font-weight: 600; }
  .diagram { grid-row: auto; } .more { grid-column: 1 / -1; font-size: .9em; } summary { padding: .1rem 0; } details > :not(summary) { margin-bottom: .2rem; }
  details :is(ol, ul) { columns: 2; column-gap: 2.5rem; } details ol { columns: 3; } details li { break-inside: avoid; }
}
`;
