// What lies above a page: dialogs, and the word that something was done.
import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { type Children, Icon } from "./parts.tsx";

/** The browser keeps the focus inside, and closes it with Escape. */
export function Dialog({
  title,
  kind,
  close,
  children,
}: Children & { title: string; kind?: string; close: () => void }) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => {
    const shown = dialog.current;
    shown?.showModal();
    shown?.querySelector<HTMLElement>("input, select, textarea")?.focus();
    // That gives the focus back.
    return () => shown?.close();
  }, []);
  return (
    <dialog ref={dialog} class={kind} aria-label={title} onCancel={close}>
      <div class="card-head">
        <h2>{title}</h2>
        <button type="button" class="quiet" aria-label="Close" onClick={close}>
          <Icon name="close" />
        </button>
      </div>
      {children}
    </dialog>
  );
}

let show: (message: ComponentChildren) => void = () => {};
let hiding: ReturnType<typeof setTimeout> | undefined;

export function announce(message: ComponentChildren) {
  show(message);
  clearTimeout(hiding);
  hiding = setTimeout(() => show(null), 8000);
}

export function Announcements() {
  const [message, setMessage] = useState<ComponentChildren>(null);
  show = setMessage;
  return (
    <div role="status">
      {message && (
        <p class="toast">
          <Icon name="check" />
          <span>{message}</span>
        </p>
      )}
    </div>
  );
}
