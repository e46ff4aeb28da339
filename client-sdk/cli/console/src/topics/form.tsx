// The fields for a topic's settings. An empty value means the default.
import { useState } from "preact/hooks";
import { setting, withUnit } from "../core/format";
import { useSession } from "../core/session";
import { Choice, Field } from "../ui/fields";
import { type Description, describeAll, type Section } from "./catalogue";

const POLICY = "cleanup.policy";

/** The value with which a setting's field starts. */
export const initialValue = (name: string, config: Record<string, string>) => withUnit(name, config[name] ?? "");

export function SettingFields({ config = {} }: { config?: Record<string, string> }) {
  const { topicDefaults } = useSession();
  const [chosen, setPolicy] = useState(config[POLICY]);
  const policy = chosen || topicDefaults[POLICY] || "";
  const settings = describeAll(Object.keys(topicDefaults));
  const fields = (section: Section) =>
    settings
      .filter((each) => each.section === section)
      .map((each) => (
        <SettingField
          key={each.name}
          {...each}
          initial={initialValue(each.name, config)}
          fallback={topicDefaults[each.name] ?? ""}
          changed={each.name === POLICY ? setPolicy : undefined}
        />
      ));
  return (
    <>
      {fields("main")}
      <div class="fields wide" hidden={!policy.includes("delete")}>
        {fields("retention")}
      </div>
      <div class="fields wide" hidden={!policy.includes("compact")}>
        {fields("compaction")}
      </div>
      <details class="wide" open={settings.some(({ name, section }) => section === "advanced" && name in config)}>
        <summary>Advanced</summary>
        <div class="fields">{fields("advanced")}</div>
      </details>
      <p class="faint">An empty field means the default. Durations and sizes take units: 12h, 7d, 10GB.</p>
    </>
  );
}

type Props = Description & { name: string; initial: string; fallback: string; changed?: (value: string) => void };

function SettingField({ name, label, choices, suggestions, initial, fallback, changed }: Props) {
  if (!choices)
    return (
      <Field
        label={label}
        name={name}
        hint={name}
        defaultValue={initial}
        placeholder={setting(name, fallback)}
        suggestions={suggestions}
      />
    );
  const options = Object.entries({ ...(initial && { [initial]: initial }), ...choices }).filter(
    ([value]) => value !== fallback || value === initial,
  );
  return (
    <Choice
      label={label}
      name={name}
      hint={name}
      options={{ "": `${choices[fallback] ?? fallback} (default)`, ...Object.fromEntries(options) }}
      initial={initial}
      onChange={(event) => changed?.(event.currentTarget.value)}
    />
  );
}
