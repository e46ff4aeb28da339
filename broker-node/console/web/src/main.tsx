/*! Contains Preact (c) Jason Miller and uPlot (c) Leon Sorokin, both under the MIT licence. */
import "uplot/dist/uPlot.min.css";
import "./style/base.css";
import "./style/controls.css";
import "./style/parts.css";
import "./style/pages.css";
import "./style/narrow.css";
import { render } from "preact";
import { SESSION_CHANGED } from "./core/api.ts";
import { resumeSignIn } from "./core/sign-in.ts";
import { App } from "./shell/app.tsx";
import { followTheme } from "./shell/theme.ts";
import { Loading } from "./ui/parts.tsx";

// With a new key, nothing that one user saw is left for the next.
let sessions = 0;
const start = () => render(<App key={sessions++} />, document.body);
followTheme();
render(<Loading />, document.body);
await resumeSignIn();
addEventListener(SESSION_CHANGED, start);
start();
