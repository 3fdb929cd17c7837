// Encodes Protocol Buffers fields. `number` and `filled` omit default values.
export function varint(value) {
  const out = []
  for (value = BigInt(value); value > 127n; value >>= 7n) out.push(Number(value & 127n) | 128)
  return Buffer.from([...out, Number(value)])
}
export const number = (field, value) => value === 0n ? Buffer.alloc(0) : Buffer.concat([varint(field << 3), varint(value)])
export const block = (field, content) => Buffer.concat([varint((field << 3) | 2), varint(content.length), content])
export const filled = (field, content) => content.length === 0 ? content : block(field, content)
