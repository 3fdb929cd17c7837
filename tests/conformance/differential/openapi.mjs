// Derives single edits of Kubernetes objects from the API server's OpenAPI document.

/** Returns the schemas of these API groups, such as "apis/apps/v1", by name. */
export async function readSchemas(project, groups) {
  const schemas = {};
  for (const group of groups) Object.assign(schemas, JSON.parse(await project.sh(`kubectl get --raw /openapi/v3/${group}`)).components.schemas);
  return schemas;
}

const IDENTITY = /^(apiVersion|kind|status|metadata\.(?!labels|annotations).*)$/;

/** Returns edits that set or remove each field of `input[key]` and of its parts, and that reverse each list. */
export function schemaEdits(schemas, input, key) {
  function resolved(schema) {
    const name = (schema.allOf?.[0] ?? schema).$ref?.split('/').at(-1);
    return name ? schemas[name] : schema;
  }

  /** Returns a small value that differs from `old`. The server may still reject it. */
  function otherValue(reference, old) {
    const schema = resolved(reference);
    if (schema.enum) return schema.enum.find((value) => value !== old);
    if (schema.type === 'boolean') return !old;
    if (schema.type === 'string') return schema.format === 'byte' ? btoa(`${old}x`) : `${old ?? ''}x`;
    if (schema.type === 'array') return [...old ?? [], otherValue(schema.items)];
    if (schema.additionalProperties) return { ...old, added: otherValue(schema.additionalProperties) };
    if (schema.type !== 'object') return (old ?? 0) + 1;
    const fields = schema.required ?? Object.keys(schema.properties ?? {}).slice(0, 1);
    return Object.fromEntries(fields.map((field) => [field, otherValue(schema.properties[field])]));
  }

  /** An earlier edit may have removed the field's parent, which is then restored. */
  const edit = (verb, path, change) => ({
    name: `${verb} ${key}.${path.join('.')}`,
    apply(edited) {
      let [parent, original] = [edited[key], input[key]];
      for (const part of path.slice(0, -1)) {
        original = original[part];
        parent = parent[part] ??= structuredClone(original);
      }
      parent[path.at(-1)] = change(parent[path.at(-1)]);
    },
  });

  function* editsBelow(reference, value, path) {
    const schema = resolved(reference);
    if (schema.type === 'array') return yield* editsBelow(schema.items, value[0], [...path, 0]);
    for (const field of Object.keys(schema.additionalProperties ? value : schema.properties ?? {})) {
      const [child, type, present] = [[...path, field], schema.additionalProperties ?? schema.properties[field], value[field]];
      if (IDENTITY.test(child.join('.'))) continue;
      if (!present || !resolved(type).properties) yield edit('set', child, (old) => otherValue(type, old));
      if (present === undefined) continue;
      if (field !== 'metadata' && !schema.required?.includes(field)) yield edit('remove', child, () => undefined);
      if (Array.isArray(present) && present.length > 1) yield edit('reverse', child, (old) => old?.reverse());
      yield* editsBelow(type, present, child);
    }
  }

  const name = Object.keys(schemas).find((one) => one.endsWith(`.v1.${input[key].kind}`));
  return [...editsBelow(schemas[name], input[key], [])];
}
