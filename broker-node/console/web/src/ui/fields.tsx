// Labelled fields. They keep their own values; a form is read when it is sent.
import type { InputHTMLAttributes, JSX } from "preact";
import { useId } from "preact/hooks";
import { Icon } from "./parts.tsx";

/** Preact's types tie the role of an input to its type and list. */
type InputProps = Omit<InputHTMLAttributes<HTMLInputElement>, "list" | "role" | "type"> & { label: string };
export type Values = (name: string) => string;

export function valuesOf(form: HTMLFormElement): Values {
  const data = new FormData(form);
  return (name) => String(data.get(name) ?? "");
}

export function Field({
  label,
  hint,
  suggestions,
  ...input
}: InputProps & { type?: string; hint?: string; suggestions?: Record<string, string> }) {
  const id = useId();
  const attributes = { list: suggestions && `${id}-list`, ...input } as Omit<InputProps, "label">;
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <input id={id} aria-describedby={hint && `${id}-hint`} autocomplete="off" spellcheck={false} {...attributes} />
      {suggestions && (
        <datalist id={`${id}-list`}>
          {Object.entries(suggestions).map(([value, text]) => (
            <option key={value} value={value} label={text} />
          ))}
        </datalist>
      )}
      {hint && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  );
}

export function Lines({ label, ...area }: JSX.IntrinsicElements["textarea"] & { label: string }) {
  const id = useId();
  return (
    <div class="field wide">
      <label for={id}>{label}</label>
      <textarea id={id} spellcheck={false} {...area} />
    </div>
  );
}

export function Choice({
  label,
  options,
  initial,
  hint,
  ...select
}: JSX.IntrinsicElements["select"] & {
  label: string;
  options: Record<string, string>;
  initial?: string;
  hint?: string;
}) {
  const id = useId();
  return (
    <div class="field">
      <label for={id}>{label}</label>
      <select id={id} aria-describedby={hint && `${id}-hint`} {...select}>
        {Object.entries(options).map(([value, text]) => (
          // Preact's types lack this property, which a reset of the form also restores.
          <option key={value} value={value} {...{ defaultSelected: value === initial }}>
            {text}
          </option>
        ))}
      </select>
      {hint && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  );
}

/** The key `/` leads to the first of these on a page. */
export const SearchField = ({ label, ...input }: InputProps) => (
  <div class="search">
    <Icon name="search" />
    <input type="search" aria-label={label} placeholder={label} autocomplete="off" spellcheck={false} {...input} />
    <kbd>/</kbd>
  </div>
);

export function Segments<T extends string>({
  label,
  options,
  value,
  choose,
}: {
  label: string;
  options: T[];
  value: T;
  choose: (value: T) => void;
}) {
  return (
    <fieldset class="segments" aria-label={label}>
      {options.map((option) => (
        <button key={option} type="button" aria-pressed={option === value} onClick={() => choose(option)}>
          {option}
        </button>
      ))}
    </fieldset>
  );
}
