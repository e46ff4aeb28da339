// The fields for a topic's settings. An empty value means the default.
import { useState } from "preact/hooks";
import { call } from "../core/api.ts";
import { setting, withUnit } from "../core/format.ts";
import { usePoll } from "../core/poll.ts";
import { useSession } from "../core/session.ts";
import { Choice, Field } from "../ui/fields.tsx";
import { type Description, describeAll, type Section } from "./catalogue.ts";

const POLICY = "cleanup.policy";

/** The value with which a setting's field starts. */
export const initialValue = (name: string, config: Record<string, string>) => withUnit(name, config[name] ?? "");

/** What a setting gets if it is omitted or reset: the cluster's default, or else the built-in one. */
export function useDefaults(): Record<string, string> {
  const { topicDefaults: builtIn } = useSession();
  const { data } = usePoll(clusterDefaults, 15_000);
  return Object.fromEntries(Object.entries(builtIn).map(([name, value]) => [name, data?.[name] ?? value]));
}

async function clusterDefaults(signal: AbortSignal): Promise<Record<string, string>> {
  const { configured, stored } = await call("AdminService/DescribeTopicDefaults", {}, signal);
  return { ...configured, ...stored };
}

type Settings = Record<string, string>;

export function SettingFields({ defaults, config = {} }: { defaults: Settings; config?: Settings }) {
  const [chosen, setPolicy] = useState(config[POLICY]);
  const policy = chosen || defaults[POLICY] || "";
  const settings = describeAll(Object.keys(defaults));
  const fields = (section: Section) =>
    settings
      .filter((each) => each.section === section)
      .map((each) => (
        <SettingField
          key={each.name}
          {...each}
          initial={initialValue(each.name, config)}
          fallback={defaults[each.name] ?? ""}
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
